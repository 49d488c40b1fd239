package io.quorumfence.sim.script;

import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.sim.world.SimCell;
import java.util.List;

/** libvirt lists no VM in time while it starts many, and that must hold up nothing else (rule 13). */
final class BusyListAttacks {
    private static final int FIRST_VM = 100;
    /** Longer than the time between two starts, so that libvirt is never idle. */
    private static final long START_NS = 9_000 * SimCell.MILLI;

    private static final long APART_MS = 1_500;

    private final InstalledCell cell;
    private int next = FIRST_VM;

    private BusyListAttacks(InstalledCell cell) {
        this.cell = cell;
        cell.stage.cell.gated = false;
        keepStarting(15_000);
    }

    static List<Attack> all() {
        return List.of(
                InstalledCell.attack("busy-list-failover", "a host dies while both others start VMs", 3, cell -> {
                    BusyListAttacks busy = new BusyListAttacks(cell);
                    cell.stage.powerOff(1);
                    busy.keepStarting(60_000);
                    cell.mustMove(1, 1);
                }),
                InstalledCell.attack("busy-list-stop", "a VM stops on a host that starts others", 3, cell -> {
                    BusyListAttacks busy = new BusyListAttacks(cell);
                    cell.h(2).vms.stop(DefaultCell.vmOf(2));
                    busy.keepStarting(12_000);
                    cell.stage.must(!isOwned(cell, DefaultCell.vmOf(2)), "I7", "h2 still owns its stopped VM");
                }),
                InstalledCell.attack(
                        "busy-list-undescribed",
                        "a new VM ends before libvirt has told of it",
                        3,
                        BusyListAttacks::undescribed));
    }

    private static void undescribed(InstalledCell cell) {
        VmId vm = DefaultCell.vmOf(FIRST_VM);
        cell.stage.cell.gated = false;
        cell.h(2).vms.libvirtHangs = true;
        cell.h(2).vms.start(vm, 0, 0);
        cell.run(10_000);
        cell.h(2).vms.crash(vm);
        cell.h(2).vms.stop(DefaultCell.vmOf(2));
        cell.run(15_000);
        cell.stage.must(isOwned(cell, vm), "I8", "h2 gives up a VM whose last writes it cannot await");
        cell.stage.must(!isOwned(cell, DefaultCell.vmOf(2)), "I7", "that VM hides the end of an older one");
    }

    private static boolean isOwned(InstalledCell cell, VmId vm) {
        return !cell.stage.record().openPermits(vm).isEmpty();
    }

    private void keepStarting(long forMs) {
        for (long ms = 0; ms < forMs; ms += APART_MS) {
            for (int host = 2; host <= 3; host++) {
                cell.h(host).vms.start(DefaultCell.vmOf(next++), 0, START_NS);
                boolean alerts = DefaultCell.alerts(cell.stage, host, AlertCode.VM_LIST_INCOMPLETE.code());
                cell.stage.must(!alerts, "ALERT", "h" + host + " calls its busy libvirt hung");
            }
            cell.run(APART_MS);
        }
    }
}
