package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.replica.Pending;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;

/** Why a permit is to change in the cell record, so that the outcome gets back to the start or caller that waits. */
public sealed interface PermitRequest extends Pending {
    record GrantWanted(ReplyId reply, String requestId, VmId vm) implements PermitRequest {}

    record RedeemWanted(ReplyId reply, long permit) implements PermitRequest {}

    /**
     * A claim for the start that a hook has asked for.
     *
     * @param first whether this host held nothing of the VM before
     */
    record StartWanted(ReplyId reply, VmId vm, String claim, boolean first) implements PermitRequest {}

    /** A claim for a VM that runs here. */
    record RunWanted(VmId vm, String claim) implements PermitRequest {}

    record EndWanted(ReplyId reply, long permit) implements PermitRequest {}

    /** The host ends its own redeemed permit: the VM was seen and is verified gone. */
    record OwnEndWanted(long permit) implements PermitRequest {}
}
