package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHardware.Defect;
import io.quorumfence.sim.world.SimOwners;
import java.util.List;

/** Hosts lose the uplink of their VMs' bridge, or their health command asks for a drain. Each runs one VM at first. */
final class DegradedHostAttacks {
    private static final long SECOND_NS = 1_000 * SimCell.MILLI;
    private static final long LONG_NS = 3_600 * SECOND_NS;

    private DegradedHostAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("uplink-down", "one host loses its carrier", cell -> leaves(cell, Defect.NO_CARRIER)),
                attack("health-drain", "one host's command says drain", cell -> leaves(cell, Defect.SAYS_DRAIN)),
                attack("uplinks-down", "all hosts lose their carrier, and a VM crashes", DegradedHostAttacks::shared),
                attack("uplink-flaps", "a carrier comes and goes", DegradedHostAttacks::flaps),
                attack("uplinks-alternate", "hosts lose their carrier in turn", DegradedHostAttacks::alternate),
                attack(
                        "uplink-no-better-host",
                        "each other host has some defect",
                        4,
                        SimOwners.Setup.PLAIN,
                        DegradedHostAttacks::noBetter),
                attack("uplinks-down-on-two", "two hosts lose their carrier", DegradedHostAttacks::two),
                attack("health-avoid", "a VM crashes on a host that says avoid", DegradedHostAttacks::avoided),
                attack("drain-to-degraded", "an operator drains a sound host", DegradedHostAttacks::drain));
    }

    private static void leaves(RecoveryStage cell, Defect defect) {
        fail(cell, defect, 1);
        mustMove(cell, 0, 28_000);
        cell.within(8_000, () -> cell.home() != cell.h(1), "the VM stays on the degraded host");
        mustMove(cell, 1, 5_000);
    }

    private static void shared(RecoveryStage cell) {
        cell.run(30_000);
        cell.recovery.hardware.fail(cell.h(3), Defect.NO_CARRIER, 40 * SECOND_NS);
        fail(cell, Defect.NO_CARRIER, 1, 2);
        cell.run(35_000);
        cell.h(1).vms.crash(VM);
        cell.within(4_000, () -> cell.h(1).vms.isRunning(VM), "the VM stays down, or has moved");
        mustMove(cell, 0, 25_000);
        cell.within(15_000, () -> cell.home() == cell.h(3), "the VM does not go to the repaired host");
    }

    private static void flaps(RecoveryStage cell) {
        cell.recovery.hardware.flap(cell.h(1), Defect.NO_CARRIER, 10 * SECOND_NS, 4);
        mustMove(cell, 0, 70_000);
    }

    private static void alternate(RecoveryStage cell) {
        cell.recovery.hardware.fail(cell.h(1), Defect.NO_CARRIER, 40 * SECOND_NS);
        mustMove(cell, 1, 40_000);
        fail(cell, Defect.NO_CARRIER, 2, 3);
        mustMove(cell, 1, 45_000);
    }

    private static void noBetter(RecoveryStage cell) {
        fail(cell, Defect.NO_CARRIER, 1);
        fail(cell, Defect.ISOLATED, 2);
        cell.recovery.hardware.flap(cell.h(3), Defect.SAYS_AVOID, 5 * SECOND_NS, 6);
        cell.recovery.hardware.flap(cell.h(4), Defect.NO_CARRIER, 5 * SECOND_NS, 6);
        mustMove(cell, 0, 50_000);
        cell.mustShow("running host-degraded");
    }

    private static void two(RecoveryStage cell) {
        cell.run(30_000);
        // The migrations must outlast the time between the reports of the two hosts.
        cell.recovery.links.setupNs = 3_000 * SimCell.MILLI;
        fail(cell, Defect.NO_CARRIER, 1, 2);
        cell.within(
                55_000,
                () -> {
                    boolean both = !cell.h(1).vms.leaving.isEmpty()
                            && !cell.h(2).vms.leaving.isEmpty();
                    cell.stage.must(!both, "HEALTH", "VMs leave two hosts at once");
                    return cell.h(1).vms.isEmpty() && cell.h(2).vms.isEmpty();
                },
                "a degraded host keeps its VM");
    }

    private static void avoided(RecoveryStage cell) {
        fail(cell, Defect.SAYS_AVOID, 1);
        fail(cell, Defect.COMMAND_FAILS, 2);
        mustMove(cell, 0, 40_000);
        cell.h(1).vms.crash(VM);
        cell.within(4_000, () -> cell.runs(VM), "the VM stays down");
        cell.stage.must(cell.home() != cell.h(1), "HEALTH", "the VM restarts on a host that says avoid");
    }

    private static void drain(RecoveryStage cell) {
        fail(cell, Defect.NO_CARRIER, 2, 3);
        cell.run(4_000); // An agent reads the carriers every two seconds, and reports each second.
        cell.recovery.drain(cell.h(1));
        cell.mustShow("blocked not-migrated h2 and h3 have no carrier");
    }

    private static void fail(RecoveryStage cell, Defect defect, int... hosts) {
        for (int host : hosts) {
            cell.recovery.hardware.fail(cell.h(host), defect, LONG_NS);
        }
    }

    private static void mustMove(RecoveryStage cell, int moves, long afterMs) {
        cell.run(afterMs);
        int made = cell.recovery.hardware.moves;
        cell.stage.must(made == moves, "HEALTH", made + " migrations instead of " + moves);
    }
}
