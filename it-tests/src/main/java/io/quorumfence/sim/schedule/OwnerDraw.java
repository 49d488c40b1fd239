package io.quorumfence.sim.schedule;

import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimGate;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOwners;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;

/** What a seed decides about the VMs of a cell with recovery, and what their owners do. Drawn from its own sequence. */
public final class OwnerDraw {
    private static final long SALT = 0x0b5e_55ed_0000_0001L;
    private static final long SECOND_NS = 1_000 * SimCell.MILLI;

    private OwnerDraw() {}

    public static SimOwners.Setup setup(Schedule schedule, VmId vm) {
        SplittableRandom random = new SplittableRandom((schedule.seed() ^ SALT) * 31 + vm.hashCode());
        return new SimOwners.Setup(
                random.nextInt(4) > 0, random.nextInt(schedule.installed() ? 48 : 8) == 0, random.nextInt(3) == 0);
    }

    /** Owners change running VMs shortly before a fault of their host, and VMs that are down after it. */
    static List<Fault> faults(long seed, List<Fault> plain, int hosts, long takeoverNs) {
        SplittableRandom random = new SplittableRandom(seed ^ SALT);
        List<Fault> faults = new ArrayList<>(plain);
        for (int left = plain.isEmpty() ? 0 : random.nextInt(7); left > 0; left--) {
            Fault near = plain.get(random.nextInt(random.nextBoolean() ? 1 : plain.size()));
            long beforeNs = Math.max(
                    Schedule.WARM_UP_NS, near.atNs() - random.nextLong((random.nextBoolean() ? 1 : 4) * SECOND_NS));
            long afterNs = near.atNs() + random.nextLong(2 * takeoverNs);
            long backNs = near.forNs() == Fault.FOR_GOOD
                    ? afterNs
                    : near.atNs() + near.forNs() + random.nextLong(4 * SECOND_NS);
            long anyNs = random.nextInt(3) > 0 ? beforeNs : afterNs;
            int any = random.nextInt(hosts);
            int host = anyNs == beforeNs ? near.host() : any;
            faults.add(
                    switch (random.nextInt(10)) {
                        case 0, 1 -> new Fault(Fault.Kind.SNAPSHOT, anyNs, 0, host, any);
                        case 2, 3 -> new Fault(Fault.Kind.BLOCK_JOB, anyNs, random.nextLong(3 * SECOND_NS), host, any);
                        case 4 -> new Fault(Fault.Kind.VM_EDITED, afterNs, 0, any, random.nextInt(hosts));
                        case 5 -> new Fault(Fault.Kind.VM_EDITED, backNs, 0, near.host(), any);
                        case 6 -> new Fault(Fault.Kind.VM_DELETED, anyNs == beforeNs ? backNs : afterNs, 0, any, any);
                        case 7 -> new Fault(Fault.Kind.VM_CRASHES, anyNs, 0, host, any);
                        case 8 -> new Fault(Fault.Kind.VM_STOPS, anyNs, 0, host, 0);
                        default -> new Fault(Fault.Kind.STORED_START, backNs, 0, near.host(), 0);
                    });
        }
        return faults;
    }

    static void happen(SimCell cell, SimOwners owners, SimHost host, Fault fault) {
        List<VmId> here = List.copyOf(host.vms.all());
        List<VmId> all = List.copyOf(cell.oracle.fates.lastHosts().keySet());
        List<VmId> down = all.stream()
                .filter(vm -> cell.hosts().stream().noneMatch(one -> one.vms.isRunning(vm)))
                .toList();
        boolean isOfDownVm = fault.kind() == Fault.Kind.VM_EDITED || fault.kind() == Fault.Kind.VM_DELETED;
        List<VmId> choice = !isOfDownVm ? here : down.isEmpty() ? all : down;
        if (fault.kind() == Fault.Kind.STORED_START) {
            owners.startStored(host);
        } else if (!choice.isEmpty()) {
            VmId vm = choice.get(fault.other() % choice.size());
            switch (fault.kind()) {
                case SNAPSHOT -> owners.snapshot(host, vm);
                case BLOCK_JOB -> owners.blockJob(host, vm, fault.other() % 2 == 0, fault.forNs());
                case VM_EDITED -> owners.edit(host, vm);
                case VM_CRASHES -> host.vms.crash(vm);
                default -> delete(cell, owners, vm, host);
            }
        }
    }

    /** Its owner stops and undefines the VM, and has a new one started on its disk. */
    private static void delete(SimCell cell, SimOwners owners, VmId vm, SimHost asked) {
        owners.lastHost(vm).ifPresent(last -> last.vms.stop(vm));
        if (owners.undefine(vm)) {
            VmId successor = new VmId(new UUID(0, vm.value().getLeastSignificantBits() + 100));
            owners.passDiskOn(vm, successor);
            int gate = (int) successor.value().getLeastSignificantBits();
            new SimGate(cell, gate, List.of(successor), new HashMap<>(Map.of(successor, asked.id))).attempt(successor);
        }
    }
}
