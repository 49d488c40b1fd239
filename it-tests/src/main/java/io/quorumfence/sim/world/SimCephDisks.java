package io.quorumfence.sim.world;

import io.quorumfence.model.CephRoutes;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The VMs' disks in a cell that keeps them on Ceph. A VM may also get one disk elsewhere, which the blocklist does not
 * protect. From then on, whoever starts that VM gives it that disk.
 */
public final class SimCephDisks {
    static final CephRoutes CLUSTER = new CephRoutes(Set.of(CephRoutes.monitor("ceph", "")));

    private record Place(VmId vm, HostId host) {}

    /** Hosts that reach Ceph from an address which is not listed. */
    public final Set<HostId> unlisted = new TreeSet<>();

    private final SimCell cell;
    private final Set<VmId> definedWithOther = new HashSet<>();
    private final Set<Place> runningWithOther = new HashSet<>();
    boolean isOn;

    SimCephDisks(SimCell cell) {
        this.cell = cell;
    }

    /** No hook runs, and the agent reads the definition a second later. */
    public void attachOther(SimHost host, VmId vm) {
        host.note("VM " + vm + " gets a disk outside Ceph");
        definedWithOther.add(vm);
        runningWithOther.add(new Place(vm, host.id));
        host.after(1_000 * SimCell.MILLI, host.disks::describe);
    }

    /** libvirt has the definition with which it is about to start the VM. */
    void prepares(SimHost host, VmId vm) {
        if (definedWithOther.contains(vm)) {
            runningWithOther.add(new Place(vm, host.id));
        }
    }

    Optional<CephRoutes> routes(SimHost host, VmId vm) {
        return isOn && !runningWithOther.contains(new Place(vm, host.id)) ? Optional.of(CLUSTER) : Optional.empty();
    }

    /** Whether Ceph rejects the writes of this host's VMs. */
    boolean rejects(SimHost host) {
        return isOn && cell.ceph.lasting.contains(host.id.value()) && !unlisted.contains(host.id);
    }

    /** Whether no write of the VM from the old host reaches a disk that it has on the new one. */
    boolean separates(SimHost old, SimHost next, VmId vm) {
        return rejects(old) && (routes(old, vm).isPresent() || routes(next, vm).isPresent());
    }
}
