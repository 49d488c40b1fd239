package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.DiskAttacks.disks;
import static io.quorumfence.sim.script.HangingHostAttacks.RESET_MS;
import static io.quorumfence.sim.script.HangingHostAttacks.pullCable;
import static io.quorumfence.sim.script.HangingHostAttacks.resetting;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.sim.world.SimDiskPaths.Path;
import io.quorumfence.sim.world.SimGuestDisks.Quirk;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimLinks;
import io.quorumfence.sim.world.SimReports;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** What a host does, and what it needs, before it resets itself for a VM whose disk hangs. */
final class HostResetAttacks {
    private static final VmId HANGING = DefaultCell.vmOf(1);

    private HostResetAttacks() {}

    static List<Attack> all() {
        return List.of(
                resetting(
                        "hung-migrates-first",
                        "the VMs that work migrate",
                        3,
                        cell -> mustMigrate(cell, addWorking(cell, 5, VmPolicy.UNSET))),
                resetting("hung-migrates-unrecorded", "and their host has no quorum storage", 3, cell -> {
                    List<VmId> working = addWorking(cell, 5, VmPolicy.UNSET);
                    cell.stage.hangStorages(1, 1);
                    mustMigrate(cell, working);
                }),
                resetting(
                        "hung-beside-slow-leaver",
                        "a VM that works needs long to migrate",
                        3,
                        HostResetAttacks::slowLeaver),
                resetting(
                        "hung-some-writes",
                        "a write of the guest completes now and then",
                        3,
                        HostResetAttacks::someWrites),
                resetting("hung-many", "110 VMs hang", 3, HostResetAttacks::many),
                resetting("hung-beside-pinned", "a VM that works cannot leave", 3, HostResetAttacks::pinned),
                resetting("hung-unaccepted", "recovery would not restart one VM", 3, cell -> {
                    add(cell, 1, onlyHere(cell));
                    pullCable(cell, 1);
                    mustStay(cell, "has accepted");
                }),
                resetting("hung-without-coordinator", "the coordinator dies meanwhile", 3, cell -> {
                    pullCable(cell, 1);
                    cell.run(20_000);
                    cell.recovery.coordinator.kill();
                    mustStay(cell, "has accepted");
                    cell.recovery.recovery.startCoordinator();
                    cell.mustMove(1, RESET_MS);
                }),
                resetting("failed-unaccepted", "a disk fails, and recovery would not restart its VM", 3, cell -> {
                    VmId vm = add(cell, 1, onlyHere(cell)).get(0);
                    disks(cell.stage, 1).set(Path.FAILS);
                    cell.mustMove(1, RESET_MS);
                    cell.run(20_000);
                    cell.stage.must(cell.h(1).vms.isRunning(vm), "STOP", "a VM is stopped that cannot restart");
                }),
                resetting("hung-one-of-two-disks", "the guest waits for one disk, and has another", 3, cell -> {
                    disks(cell.stage, 1).quirks.add(Quirk.SECOND_DISK_WORKS);
                    pullCable(cell, 1);
                    cell.mustMove(1, RESET_MS);
                }),
                resetting("hung-idle", "no guest asks for its disk", 3, cell -> {
                    disks(cell.stage, 1).idle.add(HANGING);
                    pullCable(cell, 1);
                    mustStay(cell, "known to wait");
                }),
                resetting("hung-after-crash", "the only VM has crashed with writes held", 3, HostResetAttacks::crash),
                resetting("hung-again", "the VM hangs on its new host too", 4, HostResetAttacks::again),
                resetting("hung-countdown", "the status counts down, and a hold ends it", 3, HostResetAttacks::counts));
    }

    private static VmPolicy onlyHere(InstalledCell cell) {
        return new VmPolicy(null, null, List.of(cell.h(1).id), null, null);
    }

    private static List<VmId> add(InstalledCell cell, int count, VmPolicy policy) {
        int first = 100 + cell.h(1).vms.all().size();
        List<VmId> vms = IntStream.range(first, first + count)
                .mapToObj(number -> new VmId(new UUID(9, number)))
                .toList();
        vms.forEach(vm -> cell.recovery.recovery.guests.policies.put(vm, policy));
        cell.stage.cell.gated = false;
        vms.forEach(cell.h(1)::adopt);
        cell.run(5_000);
        cell.stage.cell.gated = true;
        return vms;
    }

    /** Their disks do not lie behind the path that hangs. */
    private static List<VmId> addWorking(InstalledCell cell, int count, VmPolicy policy) {
        List<VmId> vms = add(cell, count, policy);
        disks(cell.stage, 1).elsewhere.addAll(vms);
        cell.run(15_000);
        return vms;
    }

    private static void mustStay(InstalledCell cell, String why) {
        cell.mustKeepVms(RESET_MS, 1);
        cell.stage.must(DiskAttacks.alerts(cell.stage, "vms-without-storage", why), "LOST", "no alert says: " + why);
    }

    private static void mustMigrate(InstalledCell cell, List<VmId> working) {
        disks(cell.stage, 1).set(Path.HANGS);
        cell.mustMove(1, RESET_MS);
        cell.stage.must(working.stream().allMatch(cell.recovery::runs), "STOP", "a VM that worked is down");
        cell.recovery.mustHaveStarted(1, 5_000);
    }

    private static void slowLeaver(InstalledCell cell) {
        List<VmId> working = addWorking(cell, 1, VmPolicy.UNSET);
        cell.recovery.recovery.links.memory.put(working.get(0), new SimLinks.Memory(1_024, 512, 0, 0, 7, false));
        disks(cell.stage, 1).set(Path.HANGS);
        cell.mustKeepVms(70_000, 1);
        mustMigrate(cell, working);
    }

    /** The agent's own read stays behind. */
    private static void someWrites(InstalledCell cell) {
        disks(cell.stage, 1).quirks.add(Quirk.NAME_HANGS);
        for (int write = 0; write < 6; write++) {
            disks(cell.stage, 1).set(Path.HANGS);
            cell.mustKeepVms(15_000, 1);
            disks(cell.stage, 1).set(Path.WELL);
            cell.run(1_100);
        }
    }

    private static void many(InstalledCell cell) {
        List<VmId> vms = add(cell, 109, VmPolicy.UNSET);
        pullCable(cell, 1);
        cell.recovery.within(
                2 * RESET_MS,
                () -> vms.stream()
                        .allMatch(vm ->
                                cell.h(2).vms.isRunning(vm) || cell.h(3).vms.isRunning(vm)),
                "not all VMs have moved");
    }

    private static void pinned(InstalledCell cell) {
        addWorking(cell, 1, VmPolicy.UNSET);
        addWorking(cell, 1, onlyHere(cell));
        disks(cell.stage, 1).set(Path.HANGS);
        mustStay(cell, "cannot migrate");
        cell.stage.must(cell.recovery.recovery.migrations == 0, "STOP", "a VM has migrated in vain");
    }

    private static void crash(InstalledCell cell) {
        cell.h(1).disks.put(HANGING, 0);
        cell.run(3_000);
        cell.stage.hang(1, 0, 1);
        cell.run(2_000);
        cell.h(1).vms.crash(HANGING);
        cell.mustMove(1, 30_000 + RESET_MS);
    }

    private static void again(InstalledCell cell) {
        pullCable(cell, 1);
        cell.mustMove(1, RESET_MS);
        SimHost next = cell.stage.cell.hosts().stream()
                .filter(host -> host.vms.isRunning(HANGING))
                .findFirst()
                .orElseThrow();
        cell.run(60_000);
        int other = next == cell.h(2) ? 3 : 2;
        disks(cell.stage, next.index + 1).set(Path.HANGS);
        disks(cell.stage, other).set(Path.HANGS);
        cell.mustKeepVms(2 * RESET_MS, next.index + 1, other);
        disks(cell.stage, next.index + 1).set(Path.WELL);
        cell.mustMove(other, RESET_MS);
    }

    private static void counts(InstalledCell cell) {
        SimReports reports = new SimReports(cell.stage.cell, cell.recovery.coordinator);
        pullCable(cell, 1);
        for (String text : List.of("h1 will reset itself in 12 s", "the VM is stopped in 9 s")) {
            cell.recovery.within(
                    40_000, () -> reports.status().alerts().toString().contains(text), "the status never says " + text);
        }
        cell.hold(600_000);
        mustStay(cell, "on hold");
    }
}
