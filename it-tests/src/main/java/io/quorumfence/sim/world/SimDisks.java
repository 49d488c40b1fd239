package io.quorumfence.sim.world;

import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.DiskLook;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmTraits;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the definitions of the VMs on one host say: their disks and their class. A kernel that waits for a storage goes
 * on with a write whose process was killed: it lands when the storage answers again.
 */
public final class SimDisks {
    private final SimHost host;
    private final Map<VmId, StorageId> disks = new TreeMap<>();
    private final Map<VmId, DeclaredClass> declared = new TreeMap<>();
    /** How long the helper takes before it kills. */
    public long beforeKillNs;
    /** How long after the storage's first answer the kernel sends what it held back. */
    public long heldBackNs;

    SimDisks(SimHost host) {
        this.host = host;
    }

    /** Where the disks of a storage lie, as its configuration has it. */
    public static String home(StorageId storage) {
        return "/vms/" + storage;
    }

    public void put(VmId vm, int storage) {
        disks.put(vm, host.cell.storages().get(storage).id);
        describe();
    }

    /** Its definition asks for a class. */
    public void declare(VmId vm, DeclaredClass wanted) {
        declared.put(vm, wanted);
        describe();
    }

    /** Nothing where no script speaks of definitions, unless the disks are on Ceph. */
    void describe() {
        boolean onCeph = host.cell.ceph.disks.isOn;
        if (!disks.isEmpty() || !declared.isEmpty() || onCeph) {
            describe(onCeph);
        }
    }

    /** libvirt answers a list late. */
    void describeRunning() {
        describe(true);
    }

    private void describe(boolean allRunning) {
        host.agent.offer(() -> new LocalObservation.VmsDescribed(
                Stream.of(disks.keySet(), declared.keySet(), allRunning ? host.vms.all() : Set.<VmId>of())
                        .flatMap(Set::stream)
                        .distinct()
                        .collect(Collectors.toMap(vm -> vm, this::traits))));
    }

    /** Empty unless a script has put the VM's disk on a quorum storage. */
    Optional<String> pathOf(VmId vm) {
        return Optional.ofNullable(disks.get(vm)).map(storage -> home(storage) + "/" + vm);
    }

    private VmTraits traits(VmId vm) {
        return new VmTraits(
                pathOf(vm).stream().toList(),
                declared.getOrDefault(vm, DeclaredClass.NONE),
                false,
                host.cell.ceph.disks.routes(host, vm));
    }

    void end(LocalCommand.EndVms command) {
        Set<VmId> others = new HashSet<>(host.vms.all());
        others.removeAll(command.vms());
        Set<VmId> there = new HashSet<>(host.vms.all());
        // The helper demotes DRBD after its kill, so no guest sees a request end.
        host.cell.disks.of(host).failRequests();
        boolean wasStuck = host.vms.stuckOnKill;
        host.vms.stuckOnKill |= host.cell.disks.of(host).holdsKilled();
        Set<VmId> left = new HashSet<>(host.vms.killAll(others, StopWatch.FOR_ITS_DISK));
        host.vms.stuckOnKill = wasStuck;
        command.vms().stream()
                .filter(vm -> there.contains(vm) && !left.contains(vm))
                .forEach(this::writeLate);
        host.agent.offer(new EffectObservation.VmsEnded(command.work(), left, "simulated"));
    }

    /** Nobody asks this host's agent: an operator ends it, its cloud does, or the kernel for want of memory. */
    public void destroy(VmId vm) {
        host.vms.stop(vm);
        writeLate(vm);
    }

    private void writeLate(VmId vm) {
        StorageId storage = disks.get(vm);
        if (storage == null) {
            return;
        }
        int boot = host.boots;
        host.cell.faults.waits(host.index, host.cell.storageIndex(storage), () -> {
            if (host.powered && host.boots == boot) { // else the kernel that held it is gone
                host.cell.time.after(heldBackNs, () -> land(vm));
            }
        });
    }

    private void land(VmId vm) {
        boolean elsewhere = host.cell.hosts().stream().anyMatch(other -> other.vms.isRunning(vm));
        if (elsewhere) {
            host.cell.oracle.broken("I1", "a write of " + vm + " from " + host.id + " lands while it runs again");
        }
    }

    void look(LocalCommand.LookAtDisk command) {
        int process = host.agent.process();
        host.after(host.cell.upTo(5 * SimCell.MILLI), () -> read(command, process));
    }

    private void read(LocalCommand.LookAtDisk command, int process) {
        host.cell.disks.of(host).read(command.path(), result -> {
            if (host.agent.process() == process) {
                DiskLook look = result == ReadResult.READ ? DiskLook.READ : DiskLook.LOST;
                host.agent.offer(new EffectObservation.DiskLooked(command.look(), look, "simulated"));
            }
        });
    }
}
