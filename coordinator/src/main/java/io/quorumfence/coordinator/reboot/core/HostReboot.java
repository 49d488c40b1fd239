package io.quorumfence.coordinator.reboot.core;

import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.Recovery;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Takes one host through a rolling reboot: drain, command, reboot, return. Each step follows from the cell and the
 * host's stage, so a new instance continues where another stopped. One thread owns it.
 */
public final class HostReboot {

    /** The coordinator's picture lags behind the hosts, so good news must last this long before it counts. */
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(6);

    /** A VM counts as stuck after this long, because a repeated order first has to clear its old failures. */
    private static final long STUCK_NS = TimeUnit.SECONDS.toNanos(20);

    /** Long enough for an agent that the operator's command has restarted. */
    private static final long TROUBLE_NS = TimeUnit.MINUTES.toNanos(2);

    /** What the caller does. It calls {@link #step} again afterwards, except after the last two. */
    public enum Action {
        WAIT,
        DRAIN,
        RUN,
        REBOOT,
        /** Ends the drain, and brings the VMs back. */
        RESUME,
        FINISH,
        HALT
    }

    /** @param text the progress to show, or the reason for a halt; empty if there is no news */
    public record Step(Action action, String text) {}

    private final String host;
    private final RebootRound round;
    private final long patienceNs;
    private final StorageWait storages;
    private final Set<Action> done = EnumSet.noneOf(Action.class);
    private String awaited = "";
    private long sinceNs;
    private String failure = "";

    /** At first too, because an earlier instance may have rebooted the host. */
    private boolean mayBeDown = true;

    /** @param patienceNs for the command, for the boot, and for migrations and resyncs that report no progress */
    public HostReboot(String host, RebootRound round, long patienceNs) {
        this.host = host;
        this.round = round;
        this.patienceNs = patienceNs;
        storages = new StorageWait(host, round, patienceNs);
    }

    /** The caller has carried the action out. Until then, the steps repeat it. */
    public void carriedOut(Action action) {
        done.add(action);
    }

    /** @param view empty while no coordinator answers */
    public Step step(Optional<RebootView> view, RebootStage stage, long nowNs) {
        Optional<RebootView> cell = view.filter(seen -> seen.recovery().current());
        if (stage != RebootStage.UNKNOWN) {
            mayBeDown = stage == RebootStage.SHUTTING_DOWN;
        }
        return switch (stage) {
            case DONE -> new Step(Action.FINISH, "done");
            case RUNNING -> await("the command to end", "", patienceNs, nowNs);
            case SHUTTING_DOWN, UNKNOWN ->
                mayBeDown ? await("it to come back", "", patienceNs, nowNs) : lost(cell, nowNs);
            case DUE, FAILED, PREPARED, BOOTED ->
                cell.map(seen -> stage == RebootStage.BOOTED ? afterBoot(seen, nowNs) : beforeBoot(seen, stage, nowNs))
                        .orElseGet(() -> await("a coordinator that knows the cell", "", TROUBLE_NS, nowNs));
        };
    }

    private Step lost(Optional<RebootView> cell, long nowNs) {
        return cell.flatMap(seen -> seen.host(host))
                .filter(own -> own.state().hasFailed())
                .map(own -> new Step(Action.HALT, own.text()))
                .orElseGet(() -> await("it to answer", "", TROUBLE_NS, nowNs));
    }

    private Step beforeBoot(RebootView cell, RebootStage stage, long nowNs) {
        if (stage == RebootStage.FAILED && done.contains(Action.RUN)) {
            return new Step(Action.HALT, "The command failed.");
        }
        cell.failedBeside(host, round).ifPresent(other -> failure = other.text());
        if (!failure.isEmpty()) {
            // The failed host's VMs may have nowhere else to go.
            return cell.isDrainedForReboot(host) && !done.contains(Action.RESUME)
                    ? new Step(Action.RESUME, "ending the drain, because another host has failed")
                    : new Step(Action.HALT, failure);
        }
        List<String> troubles = new ArrayList<>(cell.healthTroubles(round));
        cell.status().hosts().stream()
                .map(HostCondition::host)
                .filter(other -> !other.equals(host) && cell.isDrainedForReboot(other))
                .forEach(other -> troubles.add("Another qf cell reboot has drained " + other
                        + "; if none runs any more, run qf host resume " + other + "."));
        if (!troubles.isEmpty()) {
            return awaitHealth(troubles, nowNs);
        }
        Optional<Step> held = storages.beforeReboot(cell, nowNs);
        if (held.isPresent()) {
            return forStorage(held.get());
        }
        if (!done.contains(Action.DRAIN) && (!cell.isDrained(host) || cell.isDrainedForReboot(host))) {
            return new Step(Action.DRAIN, "draining");
        }
        return cell.isDrained(host)
                ? whileDrained(cell, stage, nowNs)
                : unless("drain", "An operator has ended its drain.", nowNs);
    }

    private Step whileDrained(RebootView cell, RebootStage stage, long nowNs) {
        List<VmCondition> left = cell.on(host);
        List<String> moving =
                left.stream().filter(cell::isMoving).map(VmCondition::name).toList();
        if (!moving.isEmpty()) {
            return awaitMigrations(Phrases.some(moving) + " to leave", cell, nowNs);
        }
        List<String> stuck = left.stream()
                .filter(vm -> !round.mayStop(vm.vm(), vm.name()))
                .map(vm -> Phrases.joined(
                        "VM " + vm.name() + " cannot move.",
                        vm.reason(),
                        "To shut it down with its host, add --stop " + vm.name() + "."))
                .toList();
        if (!stuck.isEmpty()) {
            return unless("stuck", String.join("\n", stuck), nowNs);
        }
        if (!hasLasted("empty " + stage, left.isEmpty() ? SETTLE_NS : STUCK_NS, nowNs)) {
            boolean hasRun = stage == RebootStage.PREPARED && done.contains(Action.RUN);
            return new Step(Action.WAIT, hasRun ? "the command has succeeded" : left.isEmpty() ? "no VM is left" : "");
        }
        mayBeDown = stage == RebootStage.PREPARED || round.command().isEmpty();
        return mayBeDown ? new Step(Action.REBOOT, "rebooting") : new Step(Action.RUN, "running the command");
    }

    /** Only the host's own trouble keeps it drained, because the others' trouble makes it needed. */
    private Step afterBoot(RebootView cell, long nowNs) {
        List<String> own = cell.troublesOf(host::equals, round);
        if (!own.isEmpty()) {
            return await("it to be healthy", String.join(" ", own), patienceNs, nowNs);
        }
        boolean staysDrained = cell.isDrained(host) && !cell.isDrainedForReboot(host);
        if (!staysDrained && !done.contains(Action.RESUME)) {
            return hasLasted("up", SETTLE_NS, nowNs)
                    ? new Step(Action.RESUME, "healthy again; bringing its VMs back")
                    : new Step(Action.WAIT, "");
        }
        if (cell.isDrainedForReboot(host)) {
            return unless("resume", "It is still drained.", nowNs);
        }
        List<String> troubles = cell.healthTroubles(round);
        Optional<Step> held = troubles.isEmpty() ? storages.afterReboot(cell, nowNs) : Optional.empty();
        if (held.isPresent()) {
            return forStorage(held.get());
        }
        List<Recovery.AwayVm> away = cell.recovery().away().stream()
                .filter(vm ->
                        !staysDrained && vm.home().equals(host) && !vm.state().equals("stays"))
                .filter(vm -> !(vm.state().equals("blocked") && round.ignored().contains(vm.name())))
                .toList();
        if (!away.isEmpty()) {
            return whileReturning(cell, away, nowNs);
        }
        if (!troubles.isEmpty()) {
            return awaitHealth(troubles, nowNs);
        }
        return hasLasted("back", SETTLE_NS, nowNs)
                ? new Step(Action.FINISH, staysDrained ? "done; it stays drained, as it was" : "done")
                : new Step(Action.WAIT, "");
    }

    /** What had lasted before this wait must last again after it. */
    private Step forStorage(Step step) {
        awaited = "";
        return step;
    }

    private Step whileReturning(RebootView cell, List<Recovery.AwayVm> away, long nowNs) {
        String names = Phrases.some(away.stream().map(Recovery.AwayVm::name).toList());
        if (away.stream().anyMatch(vm -> !vm.state().equals("blocked"))) {
            return awaitMigrations(names + " to return", cell, nowNs);
        }
        String why = away.stream()
                .map(vm -> "VM " + vm.name() + " runs on " + vm.host() + ": " + vm.detail()
                        + RebootView.ignoring(vm.name()))
                .collect(Collectors.joining("\n"));
        return await("it to accept " + names, why, TROUBLE_NS, nowNs);
    }

    /** The limit counts from the latest progress, because a large VM can take hours on a slow link. */
    private Step awaitMigrations(String what, RebootView cell, long nowNs) {
        cell.sinceProgressMs(host)
                .ifPresent(ms -> sinceNs = Math.max(sinceNs, nowNs - TimeUnit.MILLISECONDS.toNanos(ms)));
        return await(what, "", patienceNs, nowNs);
    }

    /** Trouble that passes at once, as at the end of a migration, is no news. */
    private Step awaitHealth(List<String> troubles, long nowNs) {
        Step step = await("a healthy cell", String.join(" ", troubles), TROUBLE_NS, nowNs);
        return nowNs - sinceNs < SETTLE_NS ? new Step(Action.WAIT, "") : step;
    }

    private Step await(String what, String detail, long limitNs, long nowNs) {
        return hasLasted(what, limitNs, nowNs)
                ? new Step(
                        Action.HALT,
                        Phrases.joined("Waited " + Phrases.roughly(limitNs / 1_000_000) + " for " + what + ".", detail))
                : new Step(
                        Action.WAIT,
                        "waiting for " + what + (detail.isEmpty() || nowNs - sinceNs < STUCK_NS ? "" : ". " + detail));
    }

    /** Halts unless the condition passes soon. */
    private Step unless(String condition, String why, long nowNs) {
        return hasLasted(condition, STUCK_NS, nowNs) ? new Step(Action.HALT, why) : new Step(Action.WAIT, "");
    }

    /** Whether the steps have found this condition, and no other, for so long. */
    private boolean hasLasted(String condition, long spanNs, long nowNs) {
        if (!awaited.equals(condition)) {
            awaited = condition;
            sinceNs = nowNs;
        }
        return nowNs - sinceNs >= spanNs;
    }
}
