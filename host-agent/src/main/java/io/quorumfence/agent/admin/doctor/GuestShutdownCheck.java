package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.model.message.Phrases;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds out whether libvirt-guests shuts all VMs down at once, and in time, when the host shuts down. It reads the
 * script and its settings, and runs neither.
 */
final class GuestShutdownCheck {
    private static final String CHECK = "libvirt-guests";
    private static final String UNIT = "libvirt-guests.service";
    /** More than a host runs, so that the setting also holds after a failover. */
    private static final int ALL_AT_ONCE = 1000;
    /** For the services that stop after the guests. */
    private static final long REST_S = 60;

    private static final long NEVER = Integer.MAX_VALUE;
    private static final Pattern SPAN = Pattern.compile("(\\d{1,9})(?:\\.\\d+)?(d|h|min|s)\\b");
    private static final Map<String, Long> SECONDS = Map.of("d", 86_400L, "h", 3_600L, "min", 60L, "s", 1L);

    private final BinaryOperator<String> systemd;
    private final Path file;
    private final String script;
    private final String settings;

    private GuestShutdownCheck(Path root, Path program, BinaryOperator<String> systemd) throws IOException {
        this.systemd = systemd;
        script = read(program);
        // The script reads one file. Debian's names /etc/default there, upstream's /etc/sysconfig.
        file = root.resolve(script.contains("/sysconfig") ? "etc/sysconfig" : "etc/default")
                .resolve("libvirt-guests");
        settings = Files.exists(file) ? read(file) : "";
    }

    static List<Finding> ofHost(int runningVms) {
        return of(
                Path.of("/"),
                (unit, property) -> ProgramRun.of(
                                List.of("systemctl", "show", "--value", "--property", property, unit),
                                "",
                                Duration.ofSeconds(20))
                        .out()
                        .strip(),
                runningVms);
    }

    /**
     * None on a host without libvirt-guests.
     *
     * @param systemd gives a property of a unit; empty if systemd does not answer
     */
    static List<Finding> of(Path root, BinaryOperator<String> systemd, int runningVms) {
        Optional<Path> program = Stream.of("usr/lib/libvirt/libvirt-guests.sh", "usr/libexec/libvirt-guests.sh")
                .map(root::resolve)
                .filter(Files::exists)
                .findFirst();
        try {
            return program.isEmpty()
                    ? List.of()
                    : new GuestShutdownCheck(root, program.get(), systemd).judge(runningVms);
        } catch (IOException e) {
            return List.of(
                    Finding.warn(CHECK, "cannot read " + e.getMessage(), "check the file, and run the doctor as root"));
        }
    }

    private List<Finding> judge(int runningVms) {
        List<Finding> problems = new ArrayList<>();
        unit().ifPresent(problems::add);
        String action = value("ON_SHUTDOWN").orElse("suspend");
        // The script saves for every other value.
        if (!action.equals("shutdown")) {
            problems.add(Finding.warn(
                    CHECK,
                    "saves VMs when the host shuts down (ON_SHUTDOWN=" + action
                            + (values(settings, "ON_SHUTDOWN").isEmpty() ? " by default" : "")
                            + "); they stay down until the host is back",
                    set("ON_SHUTDOWN=shutdown")));
        }
        parallel(runningVms).ifPresent(problems::add);
        timeout().ifPresent(problems::add);
        return Finding.orOk(problems, CHECK, "shuts VMs down in parallel with the host");
    }

    /** systemd runs the script's stop command only for a unit that is active. */
    private Optional<Finding> unit() {
        String state = systemd.apply(UNIT, "ActiveState");
        String atBoot = systemd.apply(UNIT, "UnitFileState");
        if (state.isEmpty() || (state.startsWith("activ") && atBoot.equals("enabled"))) {
            return Optional.empty();
        }
        return Optional.of(Finding.warn(
                CHECK,
                "is " + (state.startsWith("activ") ? "not enabled" : state)
                        + ", so systemd kills the VMs that stay on this host when it shuts down",
                (atBoot.startsWith("masked") ? "systemctl unmask libvirt-guests; " : "")
                        + "systemctl enable --now libvirt-guests"));
    }

    /** A guest that ignores the request keeps its turn, and in parallel mode one timeout covers all guests. */
    private Optional<Finding> parallel(int runningVms) {
        long atOnce = Math.max(1, number("PARALLEL_SHUTDOWN").orElse(0L));
        if (atOnce > 1 && atOnce >= runningVms) {
            return Optional.empty();
        }
        String text = "shuts down " + Phrases.count(atOnce, "VM") + " at a time";
        String remedy = set("PARALLEL_SHUTDOWN=" + ALL_AT_ONCE);
        return Optional.of(
                runningVms > atOnce
                        ? Finding.warn(
                                CHECK,
                                text + ", and " + runningVms + " run here; a slow guest can use up the others' time",
                                remedy)
                        : Finding.note(CHECK, text, remedy));
    }

    private Optional<Finding> timeout() {
        Optional<Long> timeoutS = number("SHUTDOWN_TIMEOUT");
        if (timeoutS.isEmpty()) {
            return Optional.of(
                    Finding.warn(CHECK, "SHUTDOWN_TIMEOUT is not a number of seconds", set("SHUTDOWN_TIMEOUT=300")));
        }
        long waitS = timeoutS.get() == 0 ? NEVER : timeoutS.get();
        String waits = "waits " + (waitS == NEVER ? "without a limit" : "up to " + waitS + " s") + " for the guests";
        long unitS = seconds(systemd.apply(UNIT, "TimeoutStopUSec"));
        if (unitS < waitS) {
            return Optional.of(Finding.warn(
                    CHECK,
                    waits + ", but systemd stops it after " + unitS + " s",
                    "run systemctl edit libvirt-guests, and set TimeoutStopSec=0 under [Service]"));
        }
        long forcedS = Math.min(
                seconds(systemd.apply("reboot.target", "JobTimeoutUSec")),
                seconds(systemd.apply("poweroff.target", "JobTimeoutUSec")));
        long drainS = drainS();
        long leftS = forcedS - drainS - REST_S;
        if (forcedS == NEVER || waitS <= leftS) {
            return Optional.empty();
        }
        // The script counts rounds, which take longer than a second with many guests. So the advice leaves room.
        return Optional.of(Finding.warn(
                CHECK,
                waits + ", after up to " + drainS + " s of migrations, but systemd forces the shutdown after " + forcedS
                        + " s",
                leftS >= REST_S
                        ? set("SHUTDOWN_TIMEOUT=" + leftS / 2)
                        : "lower QF_DRAIN_WAIT of quorumfence-drain.service, or raise JobTimeoutSec of reboot.target"
                                + " and poweroff.target"));
    }

    private long drainS() {
        return Pattern.compile("\\bQF_DRAIN_WAIT=(\\d{1,9})\\b")
                .matcher(systemd.apply("quorumfence-drain.service", "Environment"))
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .findFirst()
                .orElse(0);
    }

    /** Of a span such as {@code 1min 30s} or {@code infinity}. */
    private static long seconds(String span) {
        long seconds = SPAN.matcher(span)
                .results()
                .mapToLong(part -> Long.parseLong(part.group(1)) * SECONDS.getOrDefault(part.group(2), 0L))
                .sum();
        return seconds == 0 ? NEVER : seconds;
    }

    /** The script reads the file when the host shuts down. A restart of its unit would shut the guests down now. */
    private String set(String assignment) {
        return "without restarting the unit, set " + assignment + " in " + file;
    }

    private Optional<Long> number(String name) {
        return value(name).filter(text -> text.matches("\\d{1,9}")).map(Long::valueOf);
    }

    /** The last assignment in the settings, or else the script's default. */
    private Optional<String> value(String name) {
        List<String> set = values(settings, name);
        return set.isEmpty() ? values(script, name).stream().findFirst() : Optional.of(set.get(set.size() - 1));
    }

    private static List<String> values(String shell, String name) {
        return Pattern.compile("(?md)^[ \\t]*(?:export[ \\t]+)?" + name + "=([^ \\t;\\n]*)")
                .matcher(shell)
                .results()
                .map(found -> found.group(1).replaceAll("[\"']", ""))
                .toList();
    }

    /** A comment may be in any encoding. */
    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }
}
