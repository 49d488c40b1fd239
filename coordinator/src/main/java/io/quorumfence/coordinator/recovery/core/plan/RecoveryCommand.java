package io.quorumfence.coordinator.recovery.core.plan;

import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.RecoveryCalls;

/** What the planner wants done. It sees the results in the state of the cell, and repeats a command that was lost. */
public sealed interface RecoveryCommand {
    /** Submit a start request to the gate before the next step. */
    record AskGate(String id, StartQuestion question) implements RecoveryCommand {}

    /** Cancel a start request. */
    record CancelRequest(String id) implements RecoveryCommand {}

    /** Send the bid, and tell the planner whether the agent has accepted it. */
    record BidForLead(HostId agent, RecoveryCalls.Bid bid) implements RecoveryCommand {}

    /** End a permit unless it has been redeemed. */
    record DropPermit(HostId agent, long permit) implements RecoveryCommand {}

    /** End the reservation that a failed migration left at its destination. */
    record EndReservation(HostId agent, long permit) implements RecoveryCommand {}

    /** Send the order to the host that runs the VM. */
    record MigrateVm(HostId agent, RecoveryCalls.Migrate order) implements RecoveryCommand {}

    /** Send the order to the agent. Nothing follows from its receipt. */
    record Tell<Q extends Record>(HostId agent, AgentEndpoint<Q, RecoveryCalls.Receipt> endpoint, Q order)
            implements RecoveryCommand {}

    /** Tell the host where its VMs could go. */
    record Accept(HostId agent, RecoveryCalls.Destinations destinations) implements RecoveryCommand {}

    /** Send the edit to its {@link Planner#takers}. */
    record EditCatalog(RecoveryCalls.Edit edit) implements RecoveryCommand {}

    /** Have one agent record that this run, which is down, stays off. */
    record ForgetRun(RecoveryCalls.Run run) implements RecoveryCommand {}
}
