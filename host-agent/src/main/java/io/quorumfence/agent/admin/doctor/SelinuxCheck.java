package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.admin.doctor.Finding.Level;
import io.quorumfence.agent.admin.doctor.SelinuxLog.Denial;
import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.cause.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Checks our SELinux module and its labels, and explains the denials that concern us. Calls block. */
final class SelinuxCheck {
    private static final String CHECK = "selinux";
    private static final String LOADER = "usr/libexec/quorumfence/qf-selinux";
    private static final String MANUAL = "docs/reference/host-systems.md#selinux";
    private static final Path LABELLED_RUN = Path.of("/run/quorumfence");
    private static final Duration CURRENT = Duration.ofDays(1);
    /** The size at which auditd rotates its log by default. */
    private static final int TAIL_BYTES = 8 << 20;

    private final Path root;
    private final Function<List<String>, ProgramRun> programs;
    private final Instant now;

    SelinuxCheck(Path root, Function<List<String>, ProgramRun> programs, Instant now) {
        this.root = root;
        this.programs = programs;
        this.now = now;
    }

    static List<Finding> ofHost(Path run) {
        return new SelinuxCheck(Path.of("/"), words -> ProgramRun.of(words, "", Duration.ofSeconds(10)), Instant.now())
                .findings(run);
    }

    /** None on a host without SELinux. */
    List<Finding> findings(Path run) {
        Path mode = root.resolve("sys/fs/selinux/enforce");
        if (!Files.exists(mode)) {
            return List.of();
        }
        List<Finding> problems = new ArrayList<>();
        try (InputStream in = Files.newInputStream(mode)) {
            boolean enforces = in.read() == '1';
            Level level = enforces ? Level.WARN : Level.NOTE;
            module(level).or(() -> label(run, level)).ifPresent(problems::add);
            problems.addAll(denials(SelinuxLog.parse(records()), level));
            return Finding.orOk(
                    problems,
                    CHECK,
                    (enforces ? "enforcing" : "permissive")
                            + "; the module is loaded, and no denial concerns Quorumfence");
        } catch (IOException e) {
            problems.add(Finding.warn(CHECK, "cannot look for denials: " + Causes.of(e), "run the doctor as root"));
            return problems;
        }
    }

    private Optional<Finding> module(Level level) {
        ProgramRun listed = programs.apply(List.of("semodule", "--list-modules=full"));
        if (listed.code() != 0) {
            return Optional.of(new Finding(
                    level,
                    CHECK,
                    "cannot list the policy's modules: " + listed.complaint(),
                    "install policycoreutils, and run the doctor as root"));
        }
        Optional<String> ours = listed.out()
                .lines()
                .filter(line -> line.contains(" quorumfence "))
                .findFirst();
        if (ours.isPresent() && !ours.get().contains("disabled")) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                level,
                CHECK,
                "the module quorumfence is " + (ours.isPresent() ? "disabled" : "not loaded")
                        + "; where SELinux confines libvirt, " + DeniedFunction.HOOK.consequence,
                (ours.isPresent() ? "semodule -e quorumfence; " : "") + load()));
    }

    private Optional<Finding> label(Path run, Level level) {
        Path socket = run.resolve("hook.sock");
        ProgramRun label = programs.apply(List.of("stat", "--format=%C", socket.toString()));
        String type = SelinuxLog.typeOf(label.out().strip());
        if (label.code() != 0 || type.equals("quorumfence_hook_run_t")) {
            return Optional.empty(); // other checks report a missing socket
        }
        return Optional.of(new Finding(
                level,
                CHECK,
                socket + " has the label " + type + "; where SELinux confines libvirt, "
                        + DeniedFunction.HOOK.consequence,
                run.equals(LABELLED_RUN) ? load() : "the module covers only run: " + LABELLED_RUN + "; see " + MANUAL));
    }

    /** One finding for each function, because one start of a VM can leave hundreds of records. */
    private List<Finding> denials(SelinuxLog log, Level ifPermissive) throws IOException {
        Path keys = root.resolve("etc/quorumfence/fence/.ssh/authorized_keys");
        String inode = Files.exists(keys) ? Files.getAttribute(keys, "unix:ino").toString() : "none";
        Map<DeniedFunction, List<Denial>> affected = new EnumMap<>(DeniedFunction.class);
        for (Denial denial : log.denials()) {
            DeniedFunction.of(denial, inode)
                    .ifPresent(function -> affected.computeIfAbsent(function, any -> new ArrayList<>())
                            .add(denial));
        }
        Instant since = Collections.max(List.of(now.minus(CURRENT), log.policyChanged(), booted()));
        List<Finding> findings = new ArrayList<>();
        affected.forEach((function, denials) -> findings.add(explain(function, denials, since, ifPermissive)));
        return findings;
    }

    private Finding explain(DeniedFunction function, List<Denial> denials, Instant since, Level ifPermissive) {
        List<Denial> current =
                denials.stream().filter(denial -> !denial.at().isBefore(since)).toList();
        if (current.isEmpty()) {
            Denial last = Collections.max(denials, Comparator.comparing(Denial::at));
            return Finding.note(
                    CHECK,
                    "old, and not seen again since " + since.truncatedTo(ChronoUnit.SECONDS) + ": " + sentence(last),
                    "");
        }
        Denial worst = Collections.max(
                current, Comparator.comparing(Denial::isEnforced).thenComparing(Denial::at));
        String text = sentence(worst) + (current.size() > 1 ? " (one of " + current.size() + " denials)" : "");
        String remedy = load() + "; if the denial returns, see " + MANUAL;
        if (!worst.isEnforced()) {
            return new Finding(
                    ifPermissive,
                    CHECK,
                    text + ". Nothing failed, because SELinux was permissive for it. Once it enforces, "
                            + function.consequence,
                    remedy);
        }
        return new Finding(
                function == DeniedFunction.HOOK ? Level.FAIL : Level.WARN,
                CHECK,
                text + ". As a result, " + function.consequence,
                remedy);
    }

    private static String sentence(Denial denial) {
        return "at %s SELinux %s %s (%s) '%s' on %s (%s)"
                .formatted(
                        denial.at().truncatedTo(ChronoUnit.SECONDS),
                        denial.isEnforced() ? "denied" : "would have denied",
                        denial.field("comm").equals("quorumfence") ? "the hook" : denial.field("comm"),
                        denial.source(),
                        denial.permissions(),
                        (denial.field("tclass") + " " + denial.object()).strip()
                                + (denial.field("dev").equals("proc") ? " in /proc" : ""),
                        denial.target());
    }

    private String load() {
        return Files.exists(root.resolve(LOADER))
                ? "/" + LOADER + " load"
                : "install the agent's RPM, which has the module";
    }

    private Instant booted() throws IOException {
        return Files.readAllLines(root.resolve("proc/stat")).stream()
                .filter(line -> line.startsWith("btime "))
                .map(line -> Instant.ofEpochSecond(Long.parseLong(line.substring("btime ".length()))))
                .findFirst()
                .orElse(Instant.EPOCH);
    }

    /** Without auditd, the kernel's records go to the journal. */
    private String records() throws IOException {
        Path log = root.resolve("var/log/audit/audit.log");
        if (Files.exists(log) && Files.getLastModifiedTime(log).toInstant().isAfter(booted())) {
            Path rotated = log.resolveSibling("audit.log.1");
            return (Files.exists(rotated) ? tail(rotated) + "\n" : "") + tail(log);
        }
        ProgramRun journal = programs.apply(List.of(
                "journalctl",
                "--boot",
                "--lines=10000",
                "--output=short-unix",
                "_TRANSPORT=audit",
                "_TRANSPORT=kernel"));
        if (journal.code() != 0) {
            throw new IOException("auditd has written no " + log + ", and journalctl failed: " + journal.complaint());
        }
        return journal.out();
    }

    private static String tail(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Math.max(0, Files.size(file) - TAIL_BYTES));
            return new String(in.readNBytes(TAIL_BYTES), StandardCharsets.UTF_8);
        }
    }
}
