package io.quorumfence.coordinator.cli;

import io.quorumfence.config.DurationText;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.RebootState;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.reboot.core.RebootRound;
import io.quorumfence.coordinator.reboot.core.RebootStage;
import io.quorumfence.coordinator.reboot.core.RebootView;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.terminal.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code qf cell reboot [HOST...]}: makes or finds the round, shows its plan, and hands it to {@link RebootRun}. */
@Command(
        name = "reboot",
        description = {
            "Reboots the hosts one at a time. Their VMs migrate away and back.",
            "It shows its plan, halts at the first trouble, and continues when repeated on any host."
        },
        footer = {
            "",
            "Exit codes: 0 done, or only this host's boot is left; 3 refused or halted;",
            "4 repeat it after this host's boot."
        })
final class RebootCommand extends Subcommand.InCell {
    private static final List<String> VARIABLES =
            List.of("HOME", "QF_COORDINATOR", "QF_TOKEN_FILE", "QF_CA", "QF_CERTIFICATE", "QF_KEY");

    @Parameters(paramLabel = "HOST", description = "default: all hosts, this one last")
    private List<String> named = new ArrayList<>();

    @Option(
            names = "--run",
            paramLabel = "COMMAND",
            description = "run by bash as root on each drained host, before its reboot")
    private @Nullable String command;

    @Option(
            names = "--stop",
            paramLabel = "VM",
            split = ",",
            description = "may shut down with its host if it cannot move")
    private List<String> stopped = new ArrayList<>();

    @Option(
            names = "--ignore",
            paramLabel = "NAME",
            split = ",",
            description = "go on despite this alert code, host that is down, or VM")
    private List<String> ignored = new ArrayList<>();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "limit for the command, a boot, or migrations without progress; default 30m")
    private String wait = "30m";

    @Option(names = "--dry-run", description = "show the plan and change nothing")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "do not ask at a terminal")
    private boolean yes;

    @Option(names = "--cancel", description = "forget an unfinished reboot, and end its drain")
    private boolean cancel;

    /** For quorumfence-reboot.service: the cell, and this host, which has just booted. */
    @Option(names = "--finish", arity = "2", hidden = true)
    private List<String> finished = new ArrayList<>();

    @Override
    int run() throws IOException, InterruptedException {
        // The operator's command may upgrade Java here, whose new jspawnhelper would refuse this process.
        System.setProperty("jdk.lang.Process.launchMechanism", "FORK");
        Duration patience = DurationText.read(wait)
                .filter(span -> !span.isZero())
                .orElseThrow(() -> new CliFault(Exit.USAGE, "--wait must be a time such as 30m"));
        if (!finished.isEmpty()) {
            return finish(new RebootApi(qf, finished.get(0)), new RebootHosts(finished.get(1)), patience);
        }
        RebootApi api = RebootApi.of(qf, this.cell);
        RebootView cell = api.look();
        RebootHosts hosts = new RebootHosts(self(api, cell));
        RebootSurvey survey = RebootSurvey.of(cell, hosts);
        if (cancel) {
            return cancel(api, cell, hosts, survey);
        }
        RebootRound round = round(survey, cell, hosts.self());
        List<String> order = survey.open().isPresent() ? survey.remaining() : round.hosts();
        RebootPlan plan = RebootPlan.of(round, order, cell, api::plan);
        RebootRun.say(
                qf,
                "plan",
                Stream.concat(heading(survey, round).stream(), plan.lines().stream())
                        .toList());
        List<String> obstacles = obstacles(survey, round, order, cell, hosts);
        // While a host is out or a resync runs, the plan is too gloomy. Each host is checked again in its turn.
        if (!plan.stuck().isEmpty()
                && survey.open().isEmpty()
                && cell.resyncing().isEmpty()) {
            obstacles.add("Shut down what cannot move, leave its host out, or add --stop "
                    + String.join(",", plan.stuck()) + ".");
        }
        if (!obstacles.isEmpty()) {
            RebootRun.say(
                    qf,
                    "refused",
                    Stream.concat(Stream.of("REFUSED: nothing was changed."), Text.indented(obstacles).stream())
                            .toList());
            return Exit.REFUSED;
        }
        if (dryRun || !isConfirmed(order)) {
            RebootRun.say(qf, "unchanged", List.of("Nothing was changed."));
            return dryRun ? Exit.OK : Exit.REFUSED;
        }
        survey.store(round, cell, hosts);
        return new RebootRun(api, hosts, round, patience, finisher(api, hosts)).through(order);
    }

    private static String self(RebootApi api, RebootView cell) throws IOException {
        String bootId = RootShell.bootId();
        return cell.status().hosts().stream()
                .map(HostCondition::host)
                .filter(host -> api.bootId(host).equals(bootId))
                .findFirst()
                .orElse("");
    }

    /** The open round with this call's options added, or a new one. */
    private RebootRound round(RebootSurvey survey, RebootView cell, String self) {
        List<String> asked = asked(cell, self);
        // A VM that is down already loses nothing.
        List<String> down = cell.vms().stream()
                .filter(vm -> vm.state() == VmState.DOWN)
                .map(VmCondition::name)
                .toList();
        RebootRound base = survey.open()
                .orElseGet(() -> new RebootRound(
                        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(), 0, asked, "", List.of(), down));
        if (!named.isEmpty() && !(base.hosts().containsAll(asked) && asked.containsAll(survey.remaining()))) {
            throw new CliFault(
                    Exit.REFUSED,
                    "the reboot of " + Phrases.list(survey.remaining())
                            + " is unfinished; continue it with qf cell reboot, or end it with --cancel");
        }
        for (String name : stopped) {
            if (!base.stopped().contains(name)
                    && cell.vms().stream()
                            .noneMatch(vm -> vm.name().equals(name) || vm.vm().equals(name))) {
                throw new CliFault(Exit.USAGE, "--stop: no VM '" + name + "' runs in the cell");
            }
        }
        return new RebootRound(
                base.begun(),
                survey.nextRevision(),
                base.hosts(),
                Objects.requireNonNullElse(command, base.command()),
                Stream.concat(base.stopped().stream(), stopped.stream())
                        .distinct()
                        .toList(),
                Stream.concat(base.ignored().stream(), ignored.stream())
                        .distinct()
                        .toList());
    }

    private List<String> asked(RebootView cell, String self) {
        List<HostCondition> all = cell.status().hosts();
        Stream<HostCondition> chosen = named.isEmpty()
                ? all.stream()
                        .filter(host -> host.state() != HostState.EXPECTED
                                && !host.state().hasFailed())
                : named.stream()
                        .map(name -> all.stream()
                                .filter(host -> host.host().equalsIgnoreCase(name))
                                .findFirst()
                                .orElseThrow(() -> new CliFault(Exit.USAGE, "the cell has no host '" + name + "'")));
        return chosen.map(HostCondition::host)
                .distinct()
                .sorted(Comparator.comparing(self::equals))
                .toList();
    }

    private static List<String> heading(RebootSurvey survey, RebootRound round) {
        List<String> lines = new ArrayList<>();
        survey.latest()
                .filter(last -> !last.hosts().isEmpty())
                .ifPresent(last -> lines.add(
                        survey.open().isPresent()
                                ? "Continuing the reboot that began at " + last.begun() + "."
                                : "The reboot that began at " + last.begun() + " is over. This is a new one."));
        if (!round.command().isEmpty()) {
            lines.add("Command: " + round.command());
        }
        lines.add("One host at a time: drain, " + (round.command().isEmpty() ? "" : "run the command, ")
                + "reboot, bring the VMs back.");
        return lines;
    }

    /** An open round may have a host down, so its steps judge the cell. */
    private static List<String> obstacles(
            RebootSurvey survey, RebootRound round, List<String> order, RebootView cell, RebootHosts hosts) {
        List<String> obstacles = new ArrayList<>(survey.open().isPresent() ? List.of() : cell.troubles(round));
        survey.unreachable().forEach((host, why) -> {
            if (order.contains(host)
                    && (survey.open().isEmpty()
                            || cell.host(host).orElseThrow().state() == HostState.UP && !cell.isDrained(host))) {
                obstacles.add((host.equals(hosts.self())
                                ? "Run this as root"
                                : "ssh " + hosts.login(host) + " must work without a prompt")
                        + ": " + why);
            }
        });
        if (order.contains(hosts.self()) && System.getenv("QF_TOKEN") != null) {
            obstacles.add("QF_TOKEN would not survive the reboot of " + hosts.self() + "; use --token-file.");
        }
        return obstacles;
    }

    private boolean isConfirmed(List<String> order) {
        return yes || !Terminal.isAttended() || Terminal.confirms(qf.err(), "Reboot " + Phrases.list(order) + "?");
    }

    private int cancel(RebootApi api, RebootView cell, RebootHosts hosts, RebootSurvey survey) {
        if (dryRun || command != null || !named.isEmpty()) {
            throw new CliFault(Exit.USAGE, "--cancel takes no host, --run or --dry-run");
        }
        List<String> lines = new ArrayList<>();
        for (HostCondition host : cell.status().hosts()) {
            if (cell.isDrainedForReboot(host.host())) {
                api.resume(host.host());
                lines.add(host.host() + " is no longer drained, and its VMs return.");
            }
        }
        survey.open()
                .ifPresent(open -> survey.store(
                        new RebootRound(open.begun(), survey.nextRevision(), List.of(), "", List.of(), List.of()),
                        cell,
                        hosts));
        api.reporter().stopped(cell.status().hosts().get(0).host(), RebootState.REBOOT_ENDED, "it was cancelled");
        lines.add(
                survey.open().isEmpty()
                        ? "No reboot is unfinished."
                        : "CANCELLED for " + Phrases.list(survey.remaining()) + ".");
        RebootRun.say(api.qf(), "cancelled", lines);
        return Exit.OK;
    }

    /** Repeats this call after the boot, with the same coordinators and credentials. */
    private String finisher(RebootApi api, RebootHosts hosts) {
        Stream<String> variables = VARIABLES.stream()
                .filter(name -> System.getenv(name) != null)
                .map(name -> name + "=" + System.getenv(name));
        Stream<String> arguments = spec.root().commandLine().getParseResult().expandedArgs().stream()
                .takeWhile(word -> !word.equals("--"));
        return "cd " + HostLogins.quoted(Stream.of(Path.of("").toAbsolutePath().toString()))
                + "\nexec env " + HostLogins.quoted(variables) + " qf "
                + HostLogins.quoted(Stream.concat(arguments, Stream.of("--finish", api.cell(), hosts.self())));
    }

    /** It never begins anything: the round may have been cancelled, or the boot may have had another cause. */
    private static int finish(RebootApi api, RebootHosts hosts, Duration patience)
            throws IOException, InterruptedException {
        Optional<RebootRound> round = hosts.round(hosts.self())
                .filter(own ->
                        own.hosts().contains(hosts.self()) && hosts.stage(hosts.self(), own) == RebootStage.BOOTED);
        if (round.isEmpty()) {
            return Exit.OK;
        }
        int exit = new RebootRun(api, hosts, round.get(), patience, "").through(List.of(hosts.self()));
        List<String> left = exit == Exit.OK ? RebootSurvey.of(api.look(), hosts).remaining() : List.of();
        if (!left.isEmpty()) {
            api.reporter()
                    .stopped(
                            left.get(0),
                            RebootState.REBOOT_HALTED,
                            "It ran on " + hosts.self() + ", and ended with the reboot of that host.");
        }
        return exit;
    }
}
