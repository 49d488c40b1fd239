package io.quorumfence.coordinator.core.recovery;

import io.quorumfence.coordinator.core.StartQuestion;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.IntentBook;
import io.quorumfence.model.recovery.InventoryCalls;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.StopCalls;

/** What the planner wants done. It sees the results in the state of the cell, and repeats a command that was lost. */
public sealed interface RecoveryCommand {
    /** Submit a start request to the gate before the next step. */
    record AskGate(String id, StartQuestion question) implements RecoveryCommand {}

    /** Cancel a start request. */
    record CancelRequest(String id) implements RecoveryCommand {}

    /** Send the order, and call {@link Planner#accepted} if the agent takes it. */
    record StartVm(HostId agent, RecoveryCalls.Start order) implements RecoveryCommand {}

    /** End a permit unless it has been redeemed. */
    record DropPermit(HostId agent, long permit) implements RecoveryCommand {}

    /** End the reservation that a failed migration left at its destination. */
    record EndReservation(HostId agent, long permit) implements RecoveryCommand {}

    /** Send the order to the host that runs the VM. */
    record MigrateVm(HostId agent, RecoveryCalls.Migrate order) implements RecoveryCommand {}

    /** Have the host that runs the VM reset its guest. */
    record ResetGuest(HostId agent, RecoveryCalls.Run run) implements RecoveryCommand {}

    /** Send the order to the host that runs the VM. */
    record StopGuest(StopCalls.Stop order) implements RecoveryCommand {}

    /** Pass the order on to an agent that lacks it. */
    record ShutDownCell(HostId agent, StopCalls.CellOrder order) implements RecoveryCommand {}

    /** Tell the host that no more VMs will leave before its shutdown. */
    record ProceedWithShutdown(HostId agent, RecoveryCalls.Shutdown reported) implements RecoveryCommand {}

    /** Tell the agent that an operator still asks for this VM. */
    record Inquire(HostId agent, InventoryCalls.Inquiry inquiry) implements RecoveryCommand {}

    /** Give the agent these intents. */
    record ShareIntents(HostId agent, IntentBook.Shared intents) implements RecoveryCommand {}

    /** Send the edit to its {@link Planner#takers}. */
    record EditCatalog(RecoveryCalls.Edit edit) implements RecoveryCommand {}

    /** Have one agent record that this run, which is down, stays off. */
    record ForgetRun(RecoveryCalls.Run run) implements RecoveryCommand {}
}
