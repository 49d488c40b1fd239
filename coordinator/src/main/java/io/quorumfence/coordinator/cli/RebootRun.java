package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.RebootState;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.reboot.core.HostReboot;
import io.quorumfence.coordinator.reboot.core.HostReboot.Action;
import io.quorumfence.coordinator.reboot.core.RebootRound;
import io.quorumfence.coordinator.reboot.core.RebootStage;
import io.quorumfence.coordinator.reboot.core.RebootView;
import io.quorumfence.model.message.Phrases;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Carries out the steps of {@link HostReboot} for one host after the other, and shows the progress. Blocks. */
final class RebootRun {

    private static final long LOOK_MS = 2_000;
    private static final int ATTEMPTS = 5;
    private static final String WAY_ON =
            "Repeat qf cell reboot on any host to continue, or end it with qf cell reboot --cancel.";

    private final RebootApi api;
    private final RebootHosts hosts;
    private final RebootRound round;
    private final Duration patience;
    private final String finisher;
    private final RebootReporter reporter;
    private String shown = "";
    private volatile String current = "";

    /** What an interruption would leave; the shutdown hook reads it. */
    private volatile String state = "";

    /** @param finisher a script that continues on this host after its own reboot */
    RebootRun(RebootApi api, RebootHosts hosts, RebootRound round, Duration patience, String finisher) {
        this.api = api;
        this.hosts = hosts;
        this.round = round;
        this.patience = patience;
        this.finisher = finisher;
        reporter = api.reporter();
    }

    /** Returns the exit code. */
    int through(List<String> order) throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::interrupted, "interrupted"));
        try {
            for (int i = 0; i < order.size(); i++) {
                Action last = take(order.get(i), order.subList(i + 1, order.size()));
                if (last != Action.FINISH) {
                    return last == Action.HALT ? Exit.REFUSED : i + 1 < order.size() ? Exit.PENDING : Exit.OK;
                }
            }
            reporter.stopped(current, RebootState.REBOOT_ENDED, Phrases.list(round.hosts()) + " rebooted");
            say(api.qf(), "rebooted", List.of("REBOOTED: " + Phrases.list(order)));
            return Exit.OK;
        } finally {
            state = "";
        }
    }

    /** Returns FINISH, HALT, or REBOOT if this very host is going down. */
    private Action take(String host, List<String> later) throws InterruptedException {
        current = host;
        HostReboot core = new HostReboot(host, round, patience.toNanos());
        ProgressPace progress = new ProgressPace();
        for (int failures = 0; ; Thread.sleep(LOOK_MS)) {
            RebootStage stage = hosts.stage(host, round);
            Optional<RebootView> cell = look();
            HostReboot.Step step = core.step(cell, stage, System.nanoTime());
            boolean isDrained = step.action() == Action.DRAIN
                    || cell.map(seen -> seen.isDrained(host)).orElse(true);
            state = described(host, stage, isDrained, later);
            if (step.action() == Action.HALT) {
                return halt(host, step.text(), stage);
            }
            show(host, step.text());
            reporter.running(host, step.text(), System.nanoTime());
            cell.ifPresent(seen ->
                    progress.due(MigrationLines.ofHost(seen.recovery(), host)).forEach(line -> report(host, line)));
            try {
                carryOut(step.action(), host, cell, later);
                core.carriedOut(step.action());
                if (step.action() == Action.FINISH || (step.action() == Action.REBOOT && host.equals(hosts.self()))) {
                    return step.action();
                }
            } catch (IOException | CliFault e) {
                if (e instanceof CliFault fault && fault.exit() == Exit.NOT_PERMITTED) {
                    throw fault;
                }
                // The action may have happened all the same. The next look shows that.
                if (++failures == ATTEMPTS) {
                    state = described(
                            host, stage, cell.map(seen -> seen.isDrained(host)).orElse(true), later);
                    return halt(host, Phrases.ended(String.valueOf(e.getMessage())), stage);
                }
            }
        }
    }

    private void carryOut(Action action, String host, Optional<RebootView> cell, List<String> later)
            throws IOException {
        String stopped = cell.stream()
                .flatMap(seen -> seen.on(host).stream())
                .filter(vm -> round.mayStop(vm.vm(), vm.name()))
                .map(VmCondition::vm)
                .collect(Collectors.joining(" "));
        switch (action) {
            case DRAIN -> api.drain(host);
            case RUN -> hosts.run(host, round, api.bootId(host), stopped);
            case REBOOT -> {
                if (host.equals(hosts.self())) {
                    handOver(later);
                }
                hosts.reboot(host, round, api.bootId(host), stopped);
            }
            case RESUME -> api.resume(host);
            case FINISH -> hosts.finish(host, round);
            case WAIT, HALT -> {}
        }
    }

    private void handOver(List<String> later) throws IOException {
        hosts.runAtBoot(finisher);
        state = "";
        say(
                api.qf(),
                "handed-over",
                List.of(
                        "This session ends with " + hosts.self()
                                + ". After the boot, its VMs return without a command.",
                        later.isEmpty()
                                ? "journalctl -u quorumfence-reboot then shows the result."
                                : "Then repeat qf cell reboot for " + Phrases.list(later) + "."));
    }

    private Optional<RebootView> look() {
        try {
            return Optional.of(api.look());
        } catch (CliFault fault) {
            if (fault.exit() != Exit.UNAVAILABLE) {
                throw fault;
            }
            return Optional.empty();
        }
    }

    private Action halt(String host, String why, RebootStage stage) {
        reporter.stopped(host, RebootState.REBOOT_HALTED, why);
        List<String> lines =
                new ArrayList<>(("HALTED at " + host + ": " + why).lines().toList());
        if (stage == RebootStage.FAILED || stage == RebootStage.RUNNING) {
            lines.add("The end of /var/lib/quorumfence/reboot/output on " + host + ":");
            lines.addAll(Text.indented(hosts.output(host).lines().toList()));
        }
        lines.addAll(List.of(state, WAY_ON));
        say(api.qf(), "halted", lines);
        return Action.HALT;
    }

    private void interrupted() {
        String left = state;
        if (!left.isEmpty()) {
            say(api.qf(), "interrupted", List.of("INTERRUPTED: " + left, WAY_ON));
            reporter.stopped(
                    current, RebootState.REBOOT_HALTED, "It was interrupted, or its terminal was closed. " + left);
        }
    }

    private String described(String host, RebootStage stage, boolean isDrained, List<String> later) {
        String where = switch (stage) {
            case DUE, FAILED, PREPARED -> " has not rebooted yet";
            case RUNNING -> " goes on running the command";
            case SHUTTING_DOWN -> " is shutting down";
            case UNKNOWN -> " is rebooting or unreachable";
            case BOOTED, DONE -> " has rebooted";
        };
        return host
                + where
                + (isDrained ? ", and stays drained." : ", and is not drained.")
                + (later.isEmpty() ? "" : " Not begun: " + Phrases.list(later) + ".");
    }

    /** Ages and counts within a reason are no news. */
    private void show(String host, String text) {
        String gist = host + text.replaceAll("\\b[\\d.]+ m?s\\b", "");
        if (!text.isEmpty() && !gist.equals(shown)) {
            shown = gist;
            report(host, text);
        }
    }

    private void report(String host, String text) {
        say(
                api.qf(),
                "progress",
                "%tT %s: %s"
                        .formatted(LocalTime.now(ZoneId.systemDefault()), host, text)
                        .lines()
                        .toList());
    }

    static void say(Qf qf, String event, List<String> lines) {
        Text.print(qf, new JsonObject().put("event", event).put("lines", lines), lines);
    }
}
