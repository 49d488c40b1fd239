package io.quorumfence.sim.script;

import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimOperators;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimReports;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** A site loses its power in steps, and only the hosts that failed first return. */
final class BlackoutAttacks {
    private static final VmId VM = DefaultCell.vmOf(1);
    /** The lease of a lone host, and the proof by time. */
    private static final long LONE_MS = 240_000;

    private BlackoutAttacks() {}

    static List<Attack> all() {
        return List.of(
                InstalledCell.attack(
                        "restart-is-no-change",
                        "a host returns after its VMs' next host has died",
                        2,
                        BlackoutAttacks::unchanged),
                InstalledCell.attack(
                        "restart-known-to-coordinator",
                        "the coordinator has outlived both hosts",
                        2,
                        BlackoutAttacks::outlived),
                InstalledCell.attack(
                        "restart-then-edit", "that host has edited one of them", 2, BlackoutAttacks::edited),
                InstalledCell.attack(
                        "restart-without-edit", "that host never heard of an edit", 2, BlackoutAttacks::unheard),
                InstalledCell.attack(
                        "blackout-in-steps", "two of four hosts return, and have no BMCs", 4, cell -> inSteps(cell, 2)),
                InstalledCell.attack(
                        "blackout-in-steps-of-five", "three of five hosts do", 5, cell -> inSteps(cell, 3)),
                InstalledCell.attack(
                        "blackout-in-steps-of-three", "one of three hosts does", 3, cell -> inSteps(cell, 1)));
    }

    /** The coordinators run on the hosts, so a new one knows only what the returning hosts have stored. */
    private static SimPlanner returnAlone(InstalledCell cell, int... hosts) {
        cell.recovery.coordinator.kill();
        cell.stage.cell.hosts().forEach(host -> host.powerOff("blackout"));
        cell.run(5_000);
        Arrays.stream(hosts).forEach(host -> cell.h(host).powerOn());
        return cell.recovery.recovery.startCoordinator();
    }

    /** More VMs than a beat can name. */
    private static void unchanged(InstalledCell cell) {
        List<VmId> vms = IntStream.rangeClosed(1, 40)
                .mapToObj(number -> DefaultCell.vmOf(number))
                .toList();
        cell.stage.cell.gated = false;
        vms.stream().skip(2).forEach(cell.h(1)::adopt);
        cell.run(10_000);
        cell.stage.cell.gated = true;
        cell.stage.powerOff(1);
        cell.recovery.within(60_000, () -> vms.stream().allMatch(cell.recovery::runs), "a VM is not restarted");
        cell.run(5_000);
        returnAlone(cell, 1);
        cell.recovery.within(LONE_MS, () -> vms.stream().allMatch(cell.recovery::runs), "a VM stays down");
    }

    private static void outlived(InstalledCell cell) {
        cell.stage.powerOff(1);
        cell.mustMove(1, 30_000);
        cell.recovery.owners.blockJob(cell.h(2), DefaultCell.vmOf(2), false, SimCell.MILLI);
        cell.run(5_000);
        cell.stage.powerOff(2);
        cell.h(1).powerOn();
        cell.recovery.within(LONE_MS, () -> cell.recovery.runs(VM), "the unchanged VM stays down");
        cell.run(10_000);
        cell.stage.must(!cell.recovery.runs(DefaultCell.vmOf(2)), "RECOVERY", "the changed VM runs");
    }

    private static void edited(InstalledCell cell) {
        cell.stage.powerOff(1);
        cell.mustMove(1, 30_000);
        cell.recovery.owners.blockJob(cell.h(2), VM, false, SimCell.MILLI);
        cell.run(5_000);
        mustBeHeld(cell);
    }

    private static void unheard(InstalledCell cell) {
        cell.stage.isolate(1, 1);
        cell.run(1_100); // the beat that hangs has no marks, in case it lands after all
        cell.recovery.copyDisk(VM);
        cell.run(2_000);
        cell.stage.powerOff(1);
        cell.stage.isolate(1, -1);
        cell.mustMove(1, 30_000);
        cell.run(5_000);
        mustBeHeld(cell);
    }

    private static void mustBeHeld(InstalledCell cell) {
        returnAlone(cell, 1);
        cell.recovery.within(LONE_MS, () -> cell.recovery.runs(DefaultCell.vmOf(2)), "the other VM stays down");
        cell.run(3_000);
        cell.recovery.mustShow("held catalog-behind");
    }

    /** The last two hosts could have renewed each other's leases for ever, so no wait proves them gone. */
    private static void inSteps(InstalledCell cell, int returning) {
        int hosts = cell.stage.cell.size();
        for (int host = 1; host <= returning; host++) {
            cell.stage.powerOff(host);
            cell.run(host == 1 && returning > 1 ? 0 : 60_000);
        }
        SimReports reports = new SimReports(
                cell.stage.cell,
                returnAlone(cell, IntStream.rangeClosed(1, returning).toArray()));
        cell.run(20_000);
        cell.stage.must(
                !reports.status().incidents().toString().contains("confirm-dead"),
                "STATUS",
                "the advice comes early: " + reports.status().incidents());
        cell.run(40_000);
        CellStatus status = reports.status();
        cell.stage.must(status.vmCounts().waiting() == hosts, "STATUS", "not all VMs wait: " + status.summary());
        for (int host = returning + 1; host <= hosts; host++) {
            String advice = "qf host confirm-dead h" + host;
            cell.stage.must(
                    status.incidents().stream()
                            .anyMatch(incident -> incident.nextStep().contains(advice)),
                    "STATUS",
                    "no " + advice + " in " + status.incidents());
            new SimOperators(cell.stage.cell).confirmDead(cell.h(host), false, false);
        }
        cell.recovery.within(
                30_000,
                () -> IntStream.rangeClosed(1, hosts)
                        .mapToObj(DefaultCell::vmOf)
                        .allMatch(cell.recovery::runs),
                "a VM stays down");
    }
}
