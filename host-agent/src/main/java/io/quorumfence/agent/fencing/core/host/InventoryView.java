package io.quorumfence.agent.fencing.core.host;

import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import java.util.List;
import java.util.Map;

/** Lets components read which VMs are on this host, to decide on arming the watchdog and on whether a VM has ended. */
public interface InventoryView {
    List<VmSeen> vms();

    /** Whether the last list shows every VM. */
    boolean isComplete();

    /**
     * Whether a VM that the latest list lacks has ended (rule 13). With an enforcing hook the process table is enough,
     * once libvirt has told this agent which storages the VMs write. Ask {@link #isUndescribed} for each VM.
     */
    default boolean showsEnds(boolean hookEnforces) {
        return isComplete();
    }

    /** Whether libvirt has not told which storages this new VM writes, so that its last writes cannot be awaited. */
    default boolean isUndescribed(VmId vm) {
        return false;
    }

    /** Whether a start may be under way that has no process yet. */
    boolean isStartInFlight();

    /** What the definitions of the running VMs say. */
    Map<VmId, VmTraits> traits();

    /** The list as beats carry it. */
    VmList published();

    /** Whether the last list names the VM, with or without a process. */
    boolean lists(VmId vm);

    /** Listed with a process: what libvirt calls active before its fork, or after an end, is listed only. */
    boolean runs(VmId vm);

    /** Whether a VM is listed that this host has to stop at its end. */
    boolean listsProtected();
}
