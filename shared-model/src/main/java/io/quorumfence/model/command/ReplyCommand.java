package io.quorumfence.model.command;

import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Opinion;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PromiseAnswer;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.ShellAnswer;
import io.quorumfence.model.VmId;
import java.util.List;

/** The fencing core's answers to requests, such as those of the HTTP API and the hook. Each request gets one. */
public sealed interface ReplyCommand extends Command {
    ReplyId reply();

    @Override
    default boolean needsFlush() {
        return false;
    }

    /** @param distrustsDevice the suspect's fence device has reported a running host as off to this host */
    record ReplyOpinion(ReplyId reply, Opinion opinion, boolean distrustsDevice) implements ReplyCommand {}

    /** This agent no longer distrusts the host's fence devices. */
    record ReplyDeviceTrust(ReplyId reply, HostId host, boolean wasDistrusted) implements ReplyCommand {}

    record ReplyPromise(ReplyId reply, PromiseAnswer answer) implements ReplyCommand {
        @Override
        public boolean needsFlush() {
            return true;
        }
    }

    /** Whether this host can use the storage now. */
    record ReplyStorage(ReplyId reply, boolean usable) implements ReplyCommand {}

    record ReplyShell(ReplyId reply, ShellAnswer answer) implements ReplyCommand {}

    /** What a host says of one VM. */
    enum Absence {
        ABSENT,
        PRESENT,
        UNKNOWN
    }

    record ReplyAbsence(ReplyId reply, VmId vm, HostId host, Incarnation life, Absence answer, String detail)
            implements ReplyCommand {
        @Override
        public boolean needsFlush() {
            return true;
        }
    }

    /** A permit was granted, redeemed or ended. */
    record ReplyPermit(ReplyId reply, Permit permit) implements ReplyCommand {
        @Override
        public boolean needsFlush() {
            return true;
        }
    }

    /**
     * The VM may start here, once: the record shows this host as its owner, and this host is armed.
     *
     * @param claim the permit that is its VM claim
     * @param spentBelow a start barrier that SSH fencing left under a lower token does not stop this start: no such
     *     fence claim stood on this incarnation when the start was decided
     */
    record ReplyAdmitted(ReplyId reply, VmId vm, long claim, long spentBelow) implements ReplyCommand {
        @Override
        public boolean needsFlush() {
            return true;
        }
    }

    /** The host may take VMs again. */
    record ReplyReleased(ReplyId reply, HostId host) implements ReplyCommand {
        @Override
        public boolean needsFlush() {
            return true;
        }
    }

    /** Confirms that this host will ask the named peers first if it needs one to fence the suspect by SSH. */
    record ReplySiblings(ReplyId reply, HostId suspect) implements ReplyCommand {}

    /** The operator's word was taken; whether it leads to a proof, the record shows. */
    record ReplyConfirmed(ReplyId reply, HostId host, Incarnation life) implements ReplyCommand {
        @Override
        public boolean needsFlush() {
            return true;
        }
    }

    /**
     * The class of the VM as the record has it.
     *
     * @param vmClass ignore, leaving or protected
     * @param awaited hosts that may still leave it alone
     */
    record ReplyClass(ReplyId reply, VmId vm, String vmClass, List<HostId> awaited) implements ReplyCommand {
        public ReplyClass {
            awaited = List.copyOf(awaited);
        }

        @Override
        public boolean needsFlush() {
            return true;
        }
    }

    /**
     * Where the host stands in the cell now.
     *
     * @param state expected (it has yet to join), member, leaving (it has yet to say that it is out) or removed
     * @param hosts how many the cell has once that is done
     */
    record ReplyMember(ReplyId reply, HostId host, String state, int hosts) implements ReplyCommand {
        @Override
        public boolean needsFlush() {
            return true;
        }
    }

    /** The hold or release was accepted. The status shows when a hold is in force. */
    record ReplyHold(ReplyId reply) implements ReplyCommand {}

    record ReplyRecord(ReplyId reply, long version) implements ReplyCommand {}

    /**
     * The reaction was switched.
     *
     * @param inForce what the host does at the end of its lease from now on
     * @param owed whether an end is still promised: it stands until both majorities know that it is not any more
     * @param kept whether the local disk has it; else the next boot may not know of it
     */
    record ReplyReaction(ReplyId reply, boolean on, SelfFenceAction inForce, boolean owed, boolean kept)
            implements ReplyCommand {}

    /**
     * The request was not carried out, and nothing was changed.
     *
     * @param code stable reason code
     * @param retryable whether the same request may succeed later without anybody acting
     */
    record ReplyRefused(ReplyId reply, String code, String detail, boolean retryable) implements ReplyCommand {}
}
