package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.replica.Pending;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;

/** Why fencing read or changed the cell record, so that the outcome gets back to the step that waits for it. */
public sealed interface FenceRequest extends Pending {
    record ClaimWanted(HostId suspect, long work) implements FenceRequest {}

    record ProofWanted(HostId suspect, long work) implements FenceRequest {}

    /** The claim and its proof by power together. */
    record ProvenClaimWanted(HostId suspect, long work) implements FenceRequest {}

    record PowerWanted(HostId suspect, long work) implements FenceRequest {}

    /** A read of the record right before an off. */
    record PowerRead(long work) implements FenceRequest {}

    /** A read of the record right before the claimer's own attempt at SSH fencing. */
    record OwnShellRead(long work, long askedNs) implements FenceRequest {}

    /** A read of the record right before this host tries SSH fencing under a peer's claim. */
    record ShellRead(HostId suspect, long id) implements FenceRequest {}

    record AbandonWanted(FenceToken token) implements FenceRequest {}

    record WithdrawWanted(FenceToken token) implements FenceRequest {}

    /** The claim of a silent host on one that is seen well. */
    record OrphanWanted(FenceToken token, HostId from) implements FenceRequest {}
}
