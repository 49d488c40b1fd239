package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.IntentState;
import io.quorumfence.coordinator.view.PlannedVm;
import io.quorumfence.coordinator.view.Recovery;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.recovery.VmIntent.Goal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Infers the outcome of one command from the state of recovery, because a coordinator of 0.5 has no intents. */
final class OlderCoordinator {
    private final Goal goal;
    private final String vm;
    private final String host;
    private final long patienceNs;
    private long movedNs = Long.MAX_VALUE;

    /**
     * @param host the destination of a migration, or else the VM's host
     * @param patienceNs the command has failed after so long without progress
     */
    OlderCoordinator(Goal goal, String vm, String host, long patienceNs) {
        this.goal = goal;
        this.vm = vm;
        this.host = host;
        this.patienceNs = patienceNs;
    }

    static OlderCoordinator migrating(PlannedVm plan) {
        return new OlderCoordinator(
                Goal.MIGRATE, plan.vm(), String.valueOf(plan.destination()), Wait.PATIENCE.toNanos());
    }

    IntentState infer(Qf qf, @Nullable String cellId) {
        Recovery.CellRecovery cell = MoveWait.look(qf, cellId);
        Optional<PlannedVm> now =
                cell.vms().stream().filter(one -> one.vm().equals(vm)).findFirst();
        Set<String> group = cell.vms().stream()
                .filter(one -> one.vm().equals(vm)
                        || (hasGroup(one)
                                && now.filter(OlderCoordinator::hasGroup).isPresent()))
                .map(PlannedVm::vm)
                .collect(Collectors.toSet());
        List<Recovery.AwayVm> due = Text.orNone(cell.away()).stream()
                .filter(one -> goal.migrates()
                        && group.contains(one.vm())
                        && one.home().equals(host)
                        && !one.state().equals("stays"))
                .toList();
        boolean isElsewhere = goal != Goal.START
                && now.filter(one -> !one.host().equals(host)).isPresent();
        boolean isDone = goal.stops()
                ? now.isEmpty()
                : now.filter(one -> one.state().equals("running")).isPresent() && !isElsewhere && due.isEmpty();
        if (isDone && cell.current()) {
            return state("done", now.map(PlannedVm::host).orElse(host), "");
        }
        if (isElsewhere && goal.stops()) {
            return state("failed", host, "it has moved meanwhile; repeat the command");
        }
        boolean mayAdvance =
                !cell.current() || due.stream().anyMatch(one -> one.state().equals("returning"));
        movedNs = mayAdvance ? System.nanoTime() : Math.min(movedNs, System.nanoTime());
        if (System.nanoTime() - movedNs < patienceNs) {
            return open("");
        }
        Optional<Recovery.AwayVm> away = due.stream().findFirst();
        // A request that stood on would move the VM when nobody expects it.
        away.ifPresent(stuck -> Received.change(
                qf,
                "/v1/vms/" + stuck.vm() + "/migrate" + Text.inCell(cellId),
                new Requests.Migration(stuck.host()),
                PlannedVm.class,
                "its migration is not withdrawn: "));
        return state(
                "failed",
                host,
                away.map(stuck -> stuck.name() + " stays on " + stuck.host() + ": " + stuck.detail())
                        .orElse("this coordinator does not show that it has happened; see qf explain vm"));
    }

    private static boolean hasGroup(PlannedVm one) {
        return one.policy() != null && !Text.orNone(one.policy().together()).isEmpty();
    }

    IntentState open(String detail) {
        return state("open", host, detail);
    }

    private IntentState state(String state, String at, String detail) {
        return new IntentState("", vm, goal.word(), "", "", 0, state, at, "", detail, state.equals("done"), List.of());
    }
}
