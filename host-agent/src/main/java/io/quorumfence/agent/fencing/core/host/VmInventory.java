package io.quorumfence.agent.fencing.core.host;

import io.quorumfence.agent.fencing.core.replica.RecordView;
import io.quorumfence.agent.fencing.core.storage.WorkerStates;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import io.quorumfence.model.observation.LocalObservation;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The VMs on this host as last listed. The beats publish them, and arming and the end of permits depend on them. */
public final class VmInventory implements InventoryView {
    private final WorkerStates workers;
    private final RecordView replica;

    private List<VmSeen> vms = List.of();
    private boolean complete;
    private List<VmSeen> lastComplete = List.of();
    /** Whether libvirt has given this agent a whole list. */
    private boolean areDescribed;
    /** The VMs that have appeared since then, and of which libvirt has told nothing. They may have ended again. */
    private Optional<Set<VmId>> undescribed = Optional.empty();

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
    public boolean isUndescribed(VmId vm) {
        return undescribed.filter(vms -> vms.contains(vm)).isPresent();
    }

    /** Whether any VM {@link #isUndescribed}. */
    public boolean hasUndescribed() {
        return undescribed.isPresent();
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

    public void listed(LocalObservation.VmsListed listed) {
        if (listed.complete()) {
            lastComplete = listed.vms();
            areDescribed = true;
            undescribed = Optional.empty();
        } else {
            noteUndescribed(listed.vms());
        }
        vms = listed.vms();
        complete = listed.complete();
        scanned = listed.scanned();
        startInFlight = listed.inFlight();
    }

    /** {@code LastWrites} learns the storages of each process for which libvirt has sent traits, however late. */
    private void noteUndescribed(List<VmSeen> listed) {
        Set<VmId> known = lastComplete.stream().map(VmSeen::vm).collect(Collectors.toSet());
        Set<VmId> left = new HashSet<>(undescribed.orElse(Set.of()));
        for (VmSeen seen : listed) {
            if (known.contains(seen.vm()) || (seen.pid() > 0 && traits.containsKey(seen.vm()))) {
                left.remove(seen.vm());
            } else {
                left.add(seen.vm());
            }
        }
        undescribed = left.isEmpty() ? Optional.empty() : Optional.of(left);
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
