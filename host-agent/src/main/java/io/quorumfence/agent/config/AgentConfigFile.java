package io.quorumfence.agent.config;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.CellRules;
import io.quorumfence.config.DeadlineRules;
import io.quorumfence.config.Deadlines;
import io.quorumfence.config.DurationText;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.config.Member;
import io.quorumfence.config.Notices;
import io.quorumfence.config.Profile;
import io.quorumfence.config.Rejoin;
import io.quorumfence.config.SshTarget;
import io.quorumfence.config.StorageCare;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.config.TimeBudget;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.yaml.Ledger;
import io.quorumfence.yaml.TextFile;
import io.quorumfence.yaml.YamlSection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads {@code agent.yaml} (the keys are described in {@code conf/agent.yaml}). Any fault is one line: file, key, what
 * is wrong, what would be right. What it returns has passed every rule.
 */
public final class AgentConfigFile {
    public static final Path DEFAULT_RUN = Path.of("/run/quorumfence");

    private static final Map<String, WatchdogKind> WATCHDOGS = new TreeMap<>(Map.of(
            "device", WatchdogKind.DEVICE,
            "fifo-lab", WatchdogKind.FIFO_LAB,
            "none", WatchdogKind.NONE));

    /** YAML reads off as false. */
    private static final Map<String, HookMode> HOOK_MODES = new TreeMap<>(
            Map.of("off", HookMode.OFF, "false", HookMode.OFF, "warn", HookMode.WARN, "enforce", HookMode.ENFORCE));

    private static final Map<String, Boolean> MODES = Map.of("enforce", false, "shadow", true);
    private static final int RUN_MAX = 80;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    /** The time limit of {@code qf-fence-helper}. SSH fencing that gives up earlier would miss its verdict. */
    static final Duration FENCE_HELPER = Duration.ofSeconds(4);

    private AgentConfigFile() {}

    public static AgentConfig read(Path path) {
        return explained(path, AgentProperties.none()).config();
    }

    /**
     * What was read, and where each value came from.
     *
     * @param text of agent.yaml
     * @param properties those that were read with it
     */
    public record Explained(
            AgentConfig config,
            Profile profile,
            TimeBudget budget,
            List<Ledger.Setting> settings,
            String text,
            AgentProperties properties) {
        /** Without the text, which may hold a webhook's secret. */
        @Override
        public String toString() {
            return settings.toString();
        }
    }

    /** Reads the file. Properties from the command line override the file that agent.yaml names. */
    public static Explained explained(Path path, AgentProperties properties) {
        try {
            return parse(String.valueOf(path.getFileName()), TextFile.read(path), properties::or);
        } catch (IOException e) {
            throw StartException.unreadable("cannot read " + Causes.ofFile(path, e), e);
        }
    }

    /** Reads a text; {@code properties} is given the path of agent.properties, if the text names one. */
    public static Explained parse(String file, String text, Function<Optional<Path>, AgentProperties> properties) {
        try {
            return YamlSection.read(
                    file,
                    text,
                    AgentDialect.DIALECT,
                    top -> all(top, text, properties.apply(top.absolute("agentProperties"))));
        } catch (IllegalArgumentException e) {
            throw new StartException(file + ": " + e.getMessage(), e);
        }
    }

    /** Reads the storages alone, so that they can be tried before the rest of the file is written. */
    public static List<StorageSpec> storages(Path path) {
        String file = String.valueOf(path.getFileName());
        try {
            return YamlSection.read(file, TextFile.read(path), AgentDialect.DIALECT, top -> {
                top.unread();
                List<StorageSpec> storages = top.list("storages", s -> storage(s, Optional.of(StorageCare.LOST_AFTER)));
                if (storages.isEmpty()) {
                    throw top.wrong("storages", "is empty");
                }
                return storages;
            });
        } catch (IOException e) {
            throw StartException.unreadable("cannot read " + Causes.ofFile(path, e), e);
        } catch (IllegalArgumentException e) {
            throw new StartException(file + ": " + e.getMessage(), e);
        }
    }

    private record Watchdog(WatchdogKind kind, Optional<Path> device) {}

    private static Explained all(YamlSection top, String text, AgentProperties properties) {
        Profile profile = top.choice("profile", Profile.NORMAL, YamlSection.words(Profile.values()));
        top.ledger().profile(profile.name().toLowerCase(java.util.Locale.ROOT));
        boolean shadow = top.choice("mode", false, MODES);
        SelfFenceSection fence = top.in("selfFence", s -> SelfFenceSection.read(s, properties));
        Watchdog watchdog = top.in("watchdog", AgentConfigFile::watchdog);
        HookSection hook = top.in("hook", AgentConfigFile::hook);
        CellConfig plain = cell(top, profile, watchdog.kind, fence, shadow).hooked(hook.hook);
        ProfileSection own = ProfileSection.read(top, profile);
        PowerSection power = PowerSection.read(top, plain.hosts(), plain.flight(), own);
        AgentConfig.Vms vms = top.in("libvirt", AgentConfigFile::vms);
        boolean loopback = vms.driver() == AgentConfig.Driver.PROCESS;
        fence.deeds().lostAfter().ifPresent(lost -> CellRules.lostAfter("selfFence.lostAfter", lost, plain));
        CellRules.check(plain.climbing(power.ladder()), loopback);
        TimeBudget budget = DeadlineRules.check(plain.climbing(power.ladder()), profile);
        Duration sshLimit = budget.takeover().plus(plain.deadlines().watchdog());
        SshSection sshSection = top.in(
                "ssh",
                section -> new SshSection(
                        ssh(section, profile, sshLimit, own), section.choice("early", false, SelfFenceSection.SWITCH)));
        AgentConfig.Ssh ssh = sshSection.client();
        CellConfig cell = plain.climbing(power.ladder().shelling(ssh.attempt()).waitingForLease(!sshSection.early()));
        AgentConfig config = new AgentConfig(
                cell,
                run(top, hook.hook),
                top.absolute("journal", Path.of("/var/lib/quorumfence/journal")),
                watchdog.device,
                top.in("ports", AgentConfigFile::ports),
                security(top),
                ssh,
                vms,
                fence.deeds(),
                top.in("alerts", SelfFenceSection::alerting),
                power.power(),
                BlocklistSection.read(top, cell.members()),
                hook.file,
                Stream.concat(
                                Notices.of(cell, budget, profile, loopback).stream(),
                                properties.warnings(top.ledger().isExplicit("selfFence.reaction")).stream())
                        .toList(),
                top.in("health", AgentConfigFile::health));
        return new Explained(config, profile, budget, top.ledger().settings(), text, properties);
    }

    private static Watchdog watchdog(YamlSection s) {
        WatchdogKind kind = s.needChoice("kind", WATCHDOGS);
        boolean softdog = s.choice("accept", false, Map.of("softdog", true));
        Optional<Path> device = s.absolute("device");
        if (softdog && kind != WatchdogKind.DEVICE) {
            throw s.wrong("accept", "softdog needs kind: device");
        }
        if (kind == WatchdogKind.FIFO_LAB && device.isEmpty()) {
            throw s.wrong("device", "is missing; kind fifo-lab needs the path of its FIFO");
        }
        return switch (kind) {
            case NONE -> new Watchdog(kind, Optional.empty());
            case DEVICE ->
                new Watchdog(
                        softdog ? WatchdogKind.SOFTDOG : kind, Optional.of(device.orElse(Path.of("/dev/watchdog"))));
            default -> new Watchdog(kind, device);
        };
    }

    private static CellConfig cell(
            YamlSection top, Profile profile, WatchdogKind watchdog, SelfFenceSection fence, boolean shadow) {
        record Storm(int limit, Duration window) {}
        Storm storm = top.in(
                "storm",
                s -> new Storm(
                        s.number("limit", 0, 0, CellRules.MEMBERS_MAX), s.duration("window", Duration.ofMinutes(10))));
        Duration flight = top.duration("flight", SECOND);
        return new CellConfig(
                        top.need("cell", CellId::new),
                        top.need("host", HostId::new),
                        top.list("members", AgentConfigFile::member),
                        top.texts("planes", PlaneId::new),
                        top.list("storages", s -> storage(s, fence.deeds().lostAfter())),
                        top.in(
                                "deadlines",
                                s -> fence.withFailures(s, deadlines(s, profile.deadlines(), fence, flight))),
                        top.number("rho", DeadlineRules.RHO_PUBLISHED_PPM, 0, DeadlineRules.RHO_MAX_PPM),
                        flight,
                        fence.action(),
                        watchdog,
                        storm.limit,
                        storm.window)
                .rejoining(top.choice("rejoin", Rejoin.AUTOMATIC, YamlSection.words(Rejoin.values())))
                .reacting(fence.reaction(shadow));
    }

    private record HookSection(Hook hook, Path file) {}

    private static HookSection hook(YamlSection s) {
        return new HookSection(
                new Hook(
                        s.choice("mode", HookMode.OFF, HOOK_MODES),
                        s.duration("deadline", Hook.OFF.deadline(), SECOND, MINUTE)),
                s.absolute("file", Path.of("/var/lib/quorumfence/hook")));
    }

    /** A socket's address holds 107 bytes. */
    private static Path run(YamlSection top, Hook hook) {
        Path run = top.absolute("run", DEFAULT_RUN);
        if (hook.isAsked() && run.toString().length() > RUN_MAX) {
            throw top.wrong("run", "has more than " + RUN_MAX + " characters, and hook.mode needs a socket there");
        }
        return run;
    }

    private static Deadlines deadlines(YamlSection s, Deadlines preset, SelfFenceSection fence, Duration flight) {
        // A longer flight time must not use up the time for the reset itself.
        Duration withReset = Collections.min(List.of(flight.plusSeconds(2), preset.watchdog()));
        return new Deadlines(
                s.duration("beat", preset.beat()),
                s.duration("suspect", preset.suspect()),
                s.duration("self", preset.self()),
                fence.act(s, preset.act()),
                s.duration("watchdog", preset.watchdog()),
                s.duration("margin", Collections.max(List.of(preset.margin(), withReset))));
    }

    private static Member member(YamlSection s) {
        boolean removed =
                s.choice("removed", Map.of("true", true, "false", false)).orElse(false);
        return new Member(
                s.need("host", HostId::new),
                removed && !s.has("addresses") ? Map.of() : s.map("addresses", PlaneId::new),
                s.section("ssh").map(AgentConfigFile::sshTarget),
                removed);
    }

    private static SshTarget sshTarget(YamlSection s) {
        SshTarget target = new SshTarget(
                s.texts("addresses", text -> text),
                s.number("port", 22, 1, 65_535),
                s.text("user", "root"),
                s.needText("hostKey"));
        s.end();
        return target;
    }

    private static StorageSpec storage(YamlSection s, Optional<Duration> general) {
        Optional<Duration> warn = s.text("warnAfter").map(text -> DurationText.parse(s.at("warnAfter"), text));
        Optional<Duration> lost = SelfFenceSection.lostAfter(s, general.isPresent(), general.orElse(Duration.ZERO));
        return StorageKinds.read(
                s,
                new StorageCare(
                        warn,
                        lost,
                        s.choice("maintenance", false, SelfFenceSection.SWITCH),
                        s.absolutes("vmDisks").stream().map(Path::toString).toList()));
    }

    private static AgentConfig.Health health(YamlSection s) {
        return new AgentConfig.Health(
                s.command("command", List.of()),
                s.duration("timeout", AgentConfig.Health.NONE.timeout(), SECOND, MINUTE));
    }

    private static AgentConfig.Ports ports(YamlSection s) {
        AgentConfig.Ports ports = new AgentConfig.Ports(
                s.number("http", 7443, 1, 65_535),
                s.number("datagram", 7444, 1, 65_535),
                s.number("cluster", 5701, 1, 65_535));
        // The datagrams are UDP; the other two would meet.
        if (ports.http() == ports.cluster()) {
            throw s.wrong("cluster", ports.cluster() + " is the same as " + s.at("http"));
        }
        return ports;
    }

    private static AgentConfig.Security security(YamlSection top) {
        return top.in(
                "security",
                s -> s.in(
                        "tls",
                        tls -> new AgentConfig.Security(
                                s.needAbsolute("macKeyFile"),
                                s.absolutes("acceptedMacKeyFiles"),
                                tls.needAbsolute("ca"),
                                tls.needAbsolute("certificate"),
                                tls.needAbsolute("key"))));
    }

    private record SshSection(AgentConfig.Ssh client, boolean early) {}

    /** Where disks are slow to let go of a VM (the patient profile's storages), so is its death. */
    private static AgentConfig.Ssh ssh(YamlSection s, Profile profile, Duration limit, ProfileSection own) {
        boolean patient = profile == Profile.PATIENT;
        Duration connect = Duration.ofMillis(patient ? 3_000 : 1_500);
        Duration command = Duration.ofSeconds(patient ? 10 : 6);
        AgentConfig.Ssh ssh = new AgentConfig.Ssh(
                s.absolute("keyFile"),
                own.over(s, "connectTimeout", s.duration("connectTimeout", connect, Duration.ofMillis(100), MINUTE)),
                own.over(s, "commandTimeout", s.duration("commandTimeout", command, FENCE_HELPER, MINUTE)));
        if (ssh.connectTimeout().compareTo(ssh.commandTimeout()) >= 0) {
            throw s.wrong("connectTimeout", "must be below " + s.at("commandTimeout"));
        }
        Duration attempt = ssh.connectTimeout().multipliedBy(2).plus(ssh.commandTimeout());
        boolean longer = attempt.compareTo(connect.multipliedBy(2).plus(command)) > 0;
        if (longer && attempt.compareTo(limit) > 0) {
            throw s.wrong(
                    "commandTimeout",
                    "2 * " + s.at("connectTimeout") + " + " + s.at("commandTimeout")
                            + " must not exceed the watchdog deadline plus deadlines.watchdog, but "
                            + DurationText.of(attempt) + " > " + DurationText.of(limit)
                            + ": fencing by time would finish first");
        }
        return ssh;
    }

    private static AgentConfig.Vms vms(YamlSection s) {
        AgentConfig.Driver driver =
                s.choice("driver", AgentConfig.Driver.LIBVIRT, YamlSection.words(AgentConfig.Driver.values()));
        boolean demo = s.choice("accept", false, Map.of("loopback-demo", true));
        if (driver == AgentConfig.Driver.PROCESS && !demo) {
            throw s.wrong(
                    "driver",
                    "process is for a demonstration without VMs, and needs " + s.at("accept") + ": loopback-demo");
        }
        if (driver != AgentConfig.Driver.PROCESS && demo) {
            throw s.wrong("accept", "loopback-demo needs driver: process");
        }
        return new AgentConfig.Vms(
                driver,
                s.text("uri", "qemu:///system"),
                s.duration("poll", Duration.ofSeconds(2), Duration.ofMillis(200), MINUTE),
                s.text("program", "qf-loopvm"));
    }
}
