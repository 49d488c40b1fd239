package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.view.IntentState;
import io.quorumfence.coordinator.view.PlannedVm;
import io.quorumfence.coordinator.view.Recovery;
import io.quorumfence.coordinator.view.Requests;
import io.quorumfence.model.recovery.VmIntent.Goal;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Infers the outcome of one command from the state of recovery, because a coordinator of 0.5 has no intents. */
final class OlderCoordinator {
    private final Goal goal;
    private final String vm;
    private final String host;
    private final long patienceNs;
    private long movedNs = System.nanoTime();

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
        Optional<Recovery.AwayVm> away = Text.orNone(cell.away()).stream()
                .filter(one ->
                        goal.migrates() && one.vm().equals(vm) && one.home().equals(host))
                .findFirst();
        boolean isDone = goal.stops()
                ? now.isEmpty()
                : now.filter(one -> one.state().equals("running")
                                && (goal == Goal.START || one.host().equals(host)))
                        .isPresent();
        if (isDone && cell.current()) {
            return state("done", now.map(PlannedVm::host).orElse(host), "");
        }
        if (away.filter(one -> one.state().equals("returning")).isPresent()) {
            movedNs = System.nanoTime();
        }
        if (System.nanoTime() - movedNs < patienceNs) {
            return state("open", host, "");
        }
        // A request that stood on would move the VM when nobody expects it.
        away.ifPresent(stuck -> Received.change(
                qf,
                "/v1/vms/" + vm + "/migrate" + Text.inCell(cellId),
                new Requests.Migration(stuck.host()),
                PlannedVm.class,
                "its migration is not withdrawn: "));
        return state(
                "failed",
                host,
                away.map(stuck -> "it stays on " + stuck.host() + ": " + stuck.detail())
                        .orElse("that has not happened in time; see qf explain vm"));
    }

    private IntentState state(String state, String at, String detail) {
        return new IntentState("", vm, goal.word(), "", "", 0, state, at, "", detail, List.of());
    }
}
