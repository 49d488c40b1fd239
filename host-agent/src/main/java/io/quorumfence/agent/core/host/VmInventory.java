package io.quorumfence.agent.core.host;

import io.quorumfence.agent.core.replica.RecordReplica;
import io.quorumfence.agent.core.storage.StorageLanes;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import io.quorumfence.model.observation.LocalObservation;
import java.util.List;
import java.util.Map;

/** The VMs on this host, as they were last listed and described. */
public final class VmInventory {
    private final StorageLanes lanes;
    private final RecordReplica replica;

    private List<VmSeen> vms = List.of();
    private boolean complete;
    private boolean startInFlight;
    private Map<VmId, VmTraits> traits = Map.of();
    private VmList published = new VmList(List.of(), false);

    public VmInventory(StorageLanes lanes, RecordReplica replica) {
        this.lanes = lanes;
        this.replica = replica;
    }

    public VmInventory copy(StorageLanes lanes, RecordReplica replica) {
        VmInventory twin = new VmInventory(lanes, replica);
        twin.vms = vms;
        twin.complete = complete;
        twin.startInFlight = startInFlight;
        twin.traits = traits;
        twin.published = published;
        return twin;
    }

    public List<VmSeen> vms() {
        return vms;
    }

    public boolean isComplete() {
        return complete;
    }

    public boolean isStartInFlight() {
        return startInFlight;
    }

    /** What the definitions of the running VMs say. */
    public Map<VmId, VmTraits> traits() {
        return traits;
    }

    /** The list as beats carry it. */
    public VmList published() {
        return published;
    }

    public boolean lists(VmId vm) {
        for (VmSeen seen : vms) {
            if (seen.vm().equals(vm)) {
                return true;
            }
        }
        return false;
    }

    /** Listed with a process: what libvirt calls active before its fork, or after an end, is listed only. */
    public boolean runs(VmId vm) {
        for (VmSeen seen : vms) {
            if (seen.vm().equals(vm) && seen.pid() > 0) {
                return true;
            }
        }
        return false;
    }

    /** Whether a VM is listed that this host has to stop at its end. */
    public boolean listsProtected() {
        for (VmSeen seen : vms) {
            if (!replica.spares(seen.vm())) {
                return true;
            }
        }
        return false;
    }

    public void listed(LocalObservation.VmsListed listed) {
        vms = listed.vms();
        complete = listed.complete();
        startInFlight = listed.inFlight();
    }

    public void described(LocalObservation.VmsDescribed described) {
        traits = described.vms();
    }

    /** Sets what beats carry from now on. Siblings shall know at once what runs here. */
    public void publish(VmList list) {
        if (!list.equals(published)) {
            published = list;
            lanes.beatNow();
        }
    }
}
