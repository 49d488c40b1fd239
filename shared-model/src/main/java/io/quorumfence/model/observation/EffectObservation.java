package io.quorumfence.model.observation;

import io.quorumfence.model.DeviceMemory;
import io.quorumfence.model.DiskLook;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.LockAnswer;
import io.quorumfence.model.PowerAction;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.SshVerdict;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Set;

/** Tells the fencing core how a command ended, such as a kill by SSH, so that it never assumes the effect. */
public sealed interface EffectObservation extends Observation {

    record LockAnswered(long work, LockAnswer answer) implements EffectObservation {}

    /**
     * A sibling-ssh attempt ended.
     *
     * @param startedNs when it started, on this host's clock
     * @param evidence one redacted line
     * @param ended VMs whose process was found there and ended
     */
    record SshFinished(long work, long attempt, SshVerdict verdict, long startedNs, String evidence, Set<VmId> ended)
            implements EffectObservation {
        public SshFinished {
            ended = Set.copyOf(ended);
        }
    }

    /** @param unreachable no address of the host accepted a connection */
    record SshProbed(HostId host, boolean unreachable) implements EffectObservation {}

    /**
     * A host showed its ssh host key.
     *
     * @param trouble empty when it was the pinned one; else one line with the fingerprints of both
     */
    record HostKeyCompared(HostId host, String trouble) implements EffectObservation {}

    /**
     * This host's keys and certificates were looked at.
     *
     * @param trouble empty when all is well, and for 30 days yet; else one line
     */
    record CertificatesRead(String trouble) implements EffectObservation {}

    /**
     * The self-fence ended.
     *
     * @param verifiedGone every protected VM's process was verified gone
     * @param survivors VMs whose process could not be ended
     * @param spared VMs that it neither ended nor looked for
     * @param ended VMs that it has ended, and their last writes with them (decision 0193)
     */
    record VmsStopped(boolean verifiedGone, List<VmId> survivors, Set<VmId> spared, Set<VmId> ended)
            implements EffectObservation {
        public VmsStopped {
            survivors = List.copyOf(survivors);
            spared = Set.copyOf(spared);
            ended = Set.copyOf(ended);
        }

        /** Of a run that looked for all VMs. */
        public VmsStopped(boolean verifiedGone, List<VmId> survivors) {
            this(verifiedGone, survivors, Set.of(), Set.of());
        }
    }

    /**
     * EndVms has ended.
     *
     * @param left VMs that were not verified gone
     * @param detail one line for people
     */
    record VmsEnded(long work, Set<VmId> left, String detail) implements EffectObservation {
        public VmsEnded {
            left = Set.copyOf(left);
        }
    }

    /** FreezeVms has ended. Unless the VMs are verified {@code frozen}, the detail says why. */
    record FreezeFinished(boolean frozen, String detail) implements EffectObservation {}

    /** FreezeVms has met an obstacle, and has touched neither the filter nor a VM. */
    record FreezeRefused(String obstacle) implements EffectObservation {}

    /** ResumeVms has ended. Unless the VMs have {@code resumed}, the detail says why. */
    record ResumeFinished(boolean resumed, String detail) implements EffectObservation {}

    /** The first read of a VM's disk came back. */
    record DiskLooked(long look, DiskLook result, String detail) implements EffectObservation {}

    /** The promise is on tmpfs; it may be sent now. */
    record PromiseStored(FenceToken token, boolean ok) implements EffectObservation {}

    /** The barrier for this VM is on tmpfs. */
    record BarrierStored(VmId vm, boolean ok) implements EffectObservation {}

    /** The record of this version and epoch is on tmpfs, or none is; epoch 0: an older one may still be there. */
    record RecordStored(long version, long epoch, boolean ok) implements EffectObservation {}

    /** What the self-fence keeps is on the local disk, or could not be put there. */
    record MemoryStored(long op, boolean ok) implements EffectObservation {}

    /** A deed on the host was begun, or could not be. */
    record HostActed(SelfFenceAction action, boolean ok, String detail) implements EffectObservation {}

    /** An alert reached its receiver, or was given up. */
    record AlertDelivered(String code, boolean ok, String detail) implements EffectObservation {}

    /**
     * A call of fence devices ended, with all of its processes.
     *
     * @param evidence one redacted line
     */
    record PowerAnswered(long work, long attempt, PowerAction action, PowerAnswer answer, String evidence)
            implements EffectObservation {}

    /**
     * No power-off call under this fence claim is under way on this host.
     *
     * @param forGood none will be begun, either
     */
    record PowerEnded(FenceToken token, boolean forGood) implements EffectObservation {}

    /**
     * A look at the fence devices of a host in quiet times.
     *
     * @param ok programs, parameters and devices are as they should be
     * @param answer what they say of the host's power
     */
    record PowerChecked(HostId host, boolean ok, PowerAnswer answer, String detail) implements EffectObservation {}

    /** What an earlier process, of any boot, kept by StoreDeviceMemory of devices whose settings are unchanged. */
    record DeviceMemoryLoaded(DeviceMemory memory) implements EffectObservation {}

    /** What the devices of a silent host said to LookAtPower. */
    record PowerLooked(HostId host, long look, PowerAnswer answer, String detail) implements EffectObservation {}
}
