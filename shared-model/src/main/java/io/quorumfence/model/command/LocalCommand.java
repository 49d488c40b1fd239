package io.quorumfence.model.command;

import io.quorumfence.model.AgedClaim;
import io.quorumfence.model.DeviceMemory;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.LeaseHandover;
import io.quorumfence.model.PowerAction;
import io.quorumfence.model.Promise;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.SelfFenceMemory;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What the fencing core has its own host do: set the keeper, store state, stop VMs, or fence by SSH or power. */
public sealed interface LocalCommand extends Command {
    /** No expiry: nothing to protect. */
    long NO_EXPIRY = Long.MAX_VALUE;

    @Override
    default boolean needsFlush() {
        return false;
    }

    /**
     * Move the keeper's expiry; a plain store to shared memory.
     *
     * @param leaseEndNs kept beside it, so that a restarted agent knows its lease
     */
    record SetExpiry(long counter, long expiryNs, long leaseEndNs) implements LocalCommand {

        /** The same, unless the stand-in has renewed the lease beyond it since it was decided. */
        public SetExpiry notBefore(long renewedEndNs, long actNs) {
            return renewedEndNs <= leaseEndNs
                    ? this
                    : new SetExpiry(counter, Math.max(expiryNs, renewedEndNs + actNs), renewedEndNs);
        }
    }

    /**
     * Tell the stand-in until when the next beat may extend the lease; a plain store to shared memory.
     *
     * @param endNs 0 once beats publish an ordinary lease again
     */
    record AnnounceLease(long endNs) implements LocalCommand {}

    /**
     * Tell the stand-in under which permits this host has allowed no start; a plain store to shared memory.
     *
     * @param from this one and all later ones
     */
    record ListUnusedPermits(long from, List<Long> earlier) implements LocalCommand {
        /** The stand-in's page has no room for more. */
        public static final int MAX = 32;

        public ListUnusedPermits {
            earlier = List.copyOf(earlier);
        }
    }

    /**
     * Replace the stand-in's handover; a plain store to shared memory. Without a handover the stand-in stays silent.
     */
    record BriefStandIn(Optional<LeaseHandover> brief) implements LocalCommand {}

    /** Keep the lease expiry of this incarnation on tmpfs. */
    record StoreLatch(long counter) implements LocalCommand {}

    /**
     * Keep on tmpfs that this incarnation, whose lease has expired for good, has no VM left and no start under way. A
     * restarted agent could only guess which VMs this process has seen run.
     */
    record StoreCleared(long counter) implements LocalCommand {}

    /** Replaces the list on the local disk. It has no answer: a loss only makes the storm guard stricter. */
    record StoreAgedClaims(List<AgedClaim> claims) implements LocalCommand {
        public StoreAgedClaims {
            claims = List.copyOf(claims);
        }
    }

    /** Replaces the file on the local disk. It has no answer, and a write that fails is repeated. */
    record StoreDeviceMemory(DeviceMemory memory) implements LocalCommand {}

    /**
     * Keep on tmpfs that every fence claim on this incarnation with a token below this one is over, so that SSH fencing
     * which arrives late for one does nothing. The number is never lowered.
     */
    record StoreSpent(long below) implements LocalCommand {}

    /** Keep this incarnation on tmpfs: a restarted agent of the same boot goes on with it. */
    record StoreIncarnation(Incarnation life, boolean joined) implements LocalCommand {}

    /**
     * Keep the applied record on tmpfs, in the order of the commands; answered by RecordStored. A restarted process
     * goes on from it: one that cannot be stored removes the older one.
     */
    record StoreRecord(CellRecord record) implements LocalCommand {}

    /**
     * Self-fence: end every protected VM's process and verify; answered by VmsStopped.
     *
     * @param spared VMs of class ignore, which are neither ended nor looked for
     */
    record StopVms(long deadlineNs, Set<VmId> spared) implements LocalCommand {
        public StopVms {
            spared = Set.copyOf(spared);
        }

        @Override
        public boolean wantsReasonFirst() {
            return true;
        }
    }

    /**
     * End the processes of these VMs and verify; answered by VmsEnded with the same work. Never in the way of
     * {@link StopVms}.
     */
    record EndVms(long work, Set<VmId> vms) implements LocalCommand {
        public EndVms {
            vms = Set.copyOf(vms);
        }

        @Override
        public boolean wantsReasonFirst() {
            return true;
        }
    }

    /**
     * Self-fence: close the packet filter, pause all VMs and verify that no write can leave; answered by
     * FreezeFinished.
     *
     * @param deadlineNs the keeper's expiry, after which an answer is of no use
     * @param spared VMs of class ignore: they are paused too, but their storage need not be behind the filter
     */
    record FreezeVms(long deadlineNs, Set<VmId> spared) implements LocalCommand {
        public FreezeVms {
            spared = Set.copyOf(spared);
        }
    }

    /** Open the packet filter and let the frozen VMs go on; answered by ResumeFinished. */
    record ResumeVms() implements LocalCommand {}

    /** Read the first block of a VM's disk; answered by DiskLooked once the kernel has given it back, if ever. */
    record LookAtDisk(long look, StorageId storage, String path) implements LocalCommand {}

    /**
     * Self-fence by a deed on the host: graceful reboot, a reboot's own trigger, or a restart of the agent; answered by
     * HostActed. The watchdog does not wait for it.
     *
     * @param deadlineNs when a reboot is given up; the last moment at which a restart may begin
     */
    record ActOnHost(SelfFenceAction action, long deadlineNs) implements LocalCommand {
        @Override
        public boolean wantsReasonFirst() {
            return true;
        }
    }

    /** Keep this on a local disk, there before the answer; answered by MemoryStored. */
    record StoreMemory(long op, SelfFenceMemory memory) implements LocalCommand {}

    /** Tell people; answered by AlertDelivered once it is settled. Nothing waits for it. */
    record DeliverAlert(String code, String text, boolean raised, AlertSubject subject) implements LocalCommand {}

    /** List now; answered by VmsListed with the same question. */
    record ListVms(long question) implements LocalCommand {}

    /** Put a start barrier for one VM on tmpfs; answered by BarrierStored. */
    record StoreBarrier(VmId vm, boolean needsFlush) implements LocalCommand {
        public StoreBarrier(VmId vm) {
            this(vm, true);
        }

        /** For a caller that goes on without the answer: a slow or broken journal must not delay or drop it. */
        public static StoreBarrier atOnce(VmId vm) {
            return new StoreBarrier(vm, false);
        }
    }

    /** Lift the barrier: a permit for the VM was redeemed here. */
    record LiftBarrier(VmId vm) implements LocalCommand {}

    /** Remove the barrier of a VM that has left. Unlike a lift, this allows no start. */
    record DropBarrier(VmId vm) implements LocalCommand {}

    /** Put all promises in force on tmpfs; answered by PromiseStored for the newest. */
    record StorePromises(List<Promise> promises, FenceToken newest) implements LocalCommand {
        public StorePromises {
            promises = List.copyOf(promises);
        }

        @Override
        public boolean needsFlush() {
            return true;
        }
    }

    /** Take the fencing lock of a suspect; answered by LockAnswered. */
    record TakeLock(long work, HostId suspect) implements LocalCommand {}

    record ReleaseLock(long work, HostId suspect) implements LocalCommand {}

    /**
     * Kill the suspect's VMs by SSH, trying every configured address; answered by SshFinished.
     *
     * @param decidedNs when; what waited too long for its journal line, or in a paused process, is not carried out
     * @param spared VMs of class ignore, which are neither ended nor looked for
     */
    record FenceBySsh(
            long work,
            long attempt,
            HostId suspect,
            Incarnation life,
            FenceToken token,
            long decidedNs,
            Set<VmId> spared)
            implements LocalCommand {
        public FenceBySsh {
            spared = Set.copyOf(spared);
        }

        @Override
        public boolean needsFlush() {
            return true;
        }
    }

    /** Connect to the SSH port of a silent host, without logging in; answered by SshProbed. */
    record ProbeSsh(HostId host) implements LocalCommand {}

    /**
     * Ask the fence devices of a suspect; answered by PowerAnswered once every process of the call is gone.
     *
     * @param notAfterNs no device is asked an *off* that late: looked at right before its process begins, by that
     *     process, on this host's clock
     * @param deadlineNs every process of the call is killed then
     */
    record RunPower(
            long work,
            long attempt,
            HostId suspect,
            FenceToken token,
            PowerAction action,
            long notAfterNs,
            long deadlineNs)
            implements LocalCommand {
        @Override
        public boolean needsFlush() {
            return action == PowerAction.OFF;
        }
    }

    /** Ask the fence devices of a silent host for their status, before any fence claim; answered by PowerLooked. */
    record LookAtPower(HostId host, long look) implements LocalCommand {}

    /**
     * End every power-off call under this fence claim, whichever agent process of this host began it; answered by
     * PowerEnded once none is left.
     *
     * @param forGood none is begun any more, either
     */
    record EndPower(FenceToken token, HostId suspect, boolean forGood) implements LocalCommand {}
}
