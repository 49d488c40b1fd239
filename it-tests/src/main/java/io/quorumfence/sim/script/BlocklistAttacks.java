package io.quorumfence.sim.script;

import io.quorumfence.model.Permit;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimCeph;
import io.quorumfence.sim.world.SimCeph.Monitors;
import io.quorumfence.sim.world.SimVms;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Failovers in a cell with the blocklist guard. h1 is the host that fails. */
final class BlocklistAttacks {
    private static final String BLOCKLIST = "BLOCKLIST";
    private static final VmId OTHER_VM = new VmId(new UUID(8, 8));

    private BlocklistAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack(
                        "blocklist-denied",
                        "the monitors refuse the entry of a fenced host, and accept it later",
                        () -> unconfirmed(Monitors.DENY)),
                new Attack("blocklist-hangs", "the same, and they do not answer", () -> unconfirmed(Monitors.HANG)),
                new Attack(
                        "blocklist-expiring",
                        "the fenced host has somebody else's entry, which expires",
                        BlocklistAttacks::expiring),
                new Attack(
                        "blocklist-late-proof",
                        "a start passes the guard, and the core reads a proof before it says yes",
                        BlocklistAttacks::lateProof),
                new Attack(
                        "blocklist-zombie",
                        "a listed host is cut off from its cell, and its VM cannot be killed",
                        BlocklistAttacks::zombie),
                new Attack(
                        "blocklist-return",
                        "a listed host boots while its kernel has unsent data, and an entry lands after its join",
                        BlocklistAttacks::comesBack),
                new Attack(
                        "blocklist-old-record",
                        "the fenced host rejoins while its peers are listing the entries",
                        BlocklistAttacks::oldRecord));
    }

    private static Stage guarded(Stage stage) {
        stage.cell.ceph.turnOn();
        return stage.vmOn(1);
    }

    private static Stage guarded() {
        return guarded(Stage.of(3, 1, SelfFenceAction.STOP_VMS));
    }

    private static void awaitProof(Stage stage) {
        stage.must(stage.await(25_000, () -> stage.isProven(1)), "SCRIPT", "h1 is not proven");
    }

    private static void lose(Stage stage) {
        stage.powerOff(1);
        awaitProof(stage);
    }

    /** The survivor that learns of the proof last. */
    private static int bystander(Stage stage) {
        return stage.claimOn(1).orElseThrow().claimer().equals(stage.h(2).id) ? 3 : 2;
    }

    private static Optional<Permit> permit(Stage stage) {
        PermitBasis proof =
                new PermitBasis.ProvenClaim(stage.claimOn(1).orElseThrow().token());
        return PermitAttacks.asked(stage, Stage.VM, 1, bystander(stage), proof);
    }

    /** The oracle objects to a permit. A refusal must leave none in the record either. */
    private static void mustRefuse(Stage stage) {
        for (int tries = 0; tries < 4; tries++) {
            permit(stage);
            stage.run(1_000);
        }
        stage.run(3_000);
        stage.must(stage.record().openPermits(Stage.VM).isEmpty(), BLOCKLIST, "a refused request has left a permit");
    }

    private static void mustFailOver(Stage stage) {
        stage.run(6_000);
        boolean starts = permit(stage)
                .filter(permit -> PermitAttacks.redeems(stage, bystander(stage), permit))
                .isPresent();
        stage.must(starts, "I7", "the VM may not start although the monitors answer");
    }

    private static String unconfirmed(Monitors how) {
        Stage stage = guarded();
        stage.cell.ceph.monitors = how;
        lose(stage);
        mustRefuse(stage);
        stage.cell.ceph.monitors = Monitors.ANSWER;
        mustFailOver(stage);
        return stage.verdict();
    }

    private static String expiring() {
        Stage stage = guarded();
        stage.cell.ceph.expiring.add("h1");
        lose(stage);
        mustRefuse(stage);
        stage.cell.ceph.expiring.clear();
        mustFailOver(stage);
        return stage.verdict();
    }

    private static String lateProof() {
        Stage stage = guarded(HookAttacks.enforcing(false));
        stage.cell.ceph.monitors = Monitors.DENY;
        lose(stage);
        SimVms vms = stage.h(bystander(stage)).vms;
        vms.start(OTHER_VM, 0, SimCell.MILLI);
        stage.must(!stage.await(6_000, () -> vms.isRunning(OTHER_VM)), BLOCKLIST, "a VM starts while Ceph serves h1");
        stage.cell.ceph.monitors = Monitors.ANSWER;
        stage.run(4_000);
        vms.start(OTHER_VM, 0, SimCell.MILLI);
        stage.must(stage.await(4_000, () -> vms.isRunning(OTHER_VM)), "I7", "no VM starts although h1 is listed");
        return stage.verdict();
    }

    /** The script makes the entry: a proof while the VM runs would be a violation by itself. */
    private static String zombie() {
        Stage stage = Stage.of(3, 1, SelfFenceAction.STOP_VMS).vmOn(1);
        SimCeph ceph = stage.cell.ceph;
        stage.h(1).vms.stuckOnKill = true;
        stage.isolate(1, 1);
        stage.run(500);
        ceph.lasting.add("h1");
        ceph.turnOn();
        stage.must(stage.await(25_000, () -> !stage.vmRunsOn(1)), "SCRIPT", "the watchdog does not end the VM");
        stage.must(ceph.lists(stage.h(1)), BLOCKLIST, "h1 removes its entry while its old VM runs");
        stage.must(stage.await(20_000, () -> !ceph.lists(stage.h(1))), "I7", "h1 keeps its entry after its reboot");
        return stage.verdict();
    }

    private static String comesBack() {
        Stage stage = guarded(HookAttacks.enforcing(false));
        SimCeph ceph = stage.cell.ceph;
        lose(stage);
        stage.must(stage.await(5_000, () -> ceph.lists(stage.h(1))), "I7", "nobody adds h1");
        ceph.sending.add(stage.h(1).id);
        stage.h(1).powerOn();
        stage.must(stage.await(15_000, () -> stage.leaseLives(1)), "SCRIPT", "h1 does not rejoin");
        stage.must(ceph.lists(stage.h(1)), BLOCKLIST, "h1 removes its entry while its kernel sends old data");
        ceph.sending.clear();
        // Until then an add may land that a peer began before the join.
        long lateNs = stage.cell.time.nowNs() + SimCeph.TIMEOUT.toNanos() + 1_000 * SimCell.MILLI;
        stage.cell.time.at(lateNs, () -> ceph.lasting.add("h1"));
        for (int tries = 0; tries < 40 && !stage.vmRunsOn(1); tries++) {
            stage.h(1).vms.start(Stage.VM, SimCell.MILLI, SimCell.MILLI);
            stage.await(500, () -> stage.vmRunsOn(1));
        }
        stage.must(stage.vmRunsOn(1), "I7", "h1 starts no VM after its return");
        stage.must(
                stage.cell.time.nowNs() > lateNs && !ceph.lists(stage.h(1)),
                BLOCKLIST,
                "h1 starts a VM that Ceph cuts off");
        return stage.verdict();
    }

    private static String oldRecord() {
        Stage stage = guarded();
        SimCeph ceph = stage.cell.ceph;
        ceph.monitors = Monitors.DENY;
        ceph.latencyNs = SimCeph.TIMEOUT.minusMillis(100).toNanos();
        lose(stage);
        stage.h(1).powerOn();
        stage.must(stage.await(15_000, () -> stage.leaseLives(1)), "SCRIPT", "h1 does not rejoin");
        ceph.monitors = Monitors.ANSWER;
        ceph.latencyNs = 0;
        stage.run(6_000);
        stage.must(ceph.added == 0, BLOCKLIST, "a peer adds h1 after its return");
        return stage.verdict();
    }
}
