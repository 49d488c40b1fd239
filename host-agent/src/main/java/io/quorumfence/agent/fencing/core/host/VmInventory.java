package io.quorumfence.agent.fencing.core.host;

import io.quorumfence.agent.fencing.core.replica.RecordView;
import io.quorumfence.agent.fencing.core.storage.WorkerStates;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import io.quorumfence.model.observation.LocalObservation;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The VMs on this host as last listed. The beats publish them, and arming and the end of permits depend on them. */
public final class VmInventory implements InventoryView {
    private final WorkerStates workers;
    private final RecordView replica;

    private List<VmSeen> vms = List.of();
    private boolean complete;
    private List<VmSeen> lastComplete = List.of();
    private boolean areDescribed;
    private boolean scanned;
    private boolean startInFlight;
    private Map<VmId, VmTraits> traits = Map.of();
    private VmList published = new VmList(List.of(), false);

    public VmInventory(WorkerStates workers, RecordView replica) {
        this.workers = workers;
        this.replica = replica;
    }

    @Override
    public List<VmSeen> vms() {
        return vms;
    }

    @Override
    public boolean isComplete() {
        return complete;
    }

    @Override
    public boolean showsEnds(boolean hookEnforces) {
        return complete || (scanned && areDescribed && hookEnforces);
    }

    @Override
    public boolean isStartInFlight() {
        return startInFlight;
    }

    @Override
    public Map<VmId, VmTraits> traits() {
        return traits;
    }

    @Override
    public VmList published() {
        return published;
    }

    @Override
    public boolean lists(VmId vm) {
        for (VmSeen seen : vms) {
            if (seen.vm().equals(vm)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean runs(VmId vm) {
        for (VmSeen seen : vms) {
            if (seen.vm().equals(vm) && seen.pid() > 0) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean listsProtected() {
        for (VmSeen seen : vms) {
            if (!replica.spares(seen.vm())) {
                return true;
            }
        }
        return false;
    }

    /** Whether a VM has a process in this list that had none in the last one, unless that was cut short. */
    public boolean showsNewProcess(LocalObservation.VmsListed listed) {
        return scanned && listed.vms().stream().anyMatch(seen -> seen.pid() > 0 && !runs(seen.vm()));
    }

    public void listed(LocalObservation.VmsListed listed) {
        lastComplete = listed.complete() ? listed.vms() : lastComplete;
        // A VM that has appeared since libvirt last answered is not described, so its last writes cannot be awaited.
        areDescribed = listed.complete() || (areDescribed && ids(lastComplete).containsAll(ids(listed.vms())));
        vms = listed.vms();
        complete = listed.complete();
        scanned = listed.scanned();
        startInFlight = listed.inFlight();
    }

    private static Set<VmId> ids(List<VmSeen> vms) {
        return vms.stream().map(VmSeen::vm).collect(Collectors.toSet());
    }

    public void described(LocalObservation.VmsDescribed described) {
        traits = described.vms();
    }

    /** Sets what beats carry from now on. Siblings shall know at once what runs here. */
    public void publish(VmList list) {
        if (!list.equals(published)) {
            published = list;
            workers.beatNow();
        }
    }
}
