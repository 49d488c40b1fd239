package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimMove;
import io.quorumfence.sim.world.SimWriters;
import java.util.List;

/** The VM of h1 gets a second writer that no hook sees. The oracle reports every pause of a sole writer. */
final class UnrefusedWriterAttacks {

    private static final VmId WEB = DefaultCell.vmOf(2);
    private static final VmId THIRD = DefaultCell.vmOf(3);
    private static final long PAUSE_MS = 1_000;
    private static final long SETTLE_MS = 6_000;

    private final RecoveryStage cell;

    private UnrefusedWriterAttacks(RecoveryStage cell) {
        this.cell = cell;
    }

    static List<Attack> all() {
        return List.of(
                attack(
                        "plug-of-a-used-disk",
                        "the later writer pauses, also after a resume",
                        cell -> new UnrefusedWriterAttacks(cell).plugged()),
                attack(
                        "plug-outlasts-its-owner",
                        "a VM that may have missed writes stays paused",
                        cell -> new UnrefusedWriterAttacks(cell).outlasts()),
                attack(
                        "plug-while-owner-is-cut-off",
                        "the catalog speaks for a silent host",
                        cell -> new UnrefusedWriterAttacks(cell).cutOff()),
                attack(
                        "plug-while-agents-restart",
                        "the owner stays the owner",
                        cell -> new UnrefusedWriterAttacks(cell).restarts()),
                attack(
                        "plug-then-owner-migrates",
                        "the owner's new qemu is the younger one",
                        cell -> new UnrefusedWriterAttacks(cell).migrates()),
                attack(
                        "plugs-at-one-moment",
                        "one of two VMs goes on",
                        cell -> new UnrefusedWriterAttacks(cell).atOnce()),
                attack(
                        "virsh-migrate-loses-answer",
                        "the source resumes a guest that has left",
                        cell -> new UnrefusedWriterAttacks(cell).lostAnswer(false)),
                attack(
                        "virsh-migrate-is-cut-off",
                        "the record speaks for a silent destination",
                        cell -> new UnrefusedWriterAttacks(cell).lostAnswer(true)),
                attack(
                        "virsh-migrate-outruns-events",
                        "the source's agent has not seen the switch-over",
                        cell -> new UnrefusedWriterAttacks(cell).outruns()));
    }

    private SimWriters on(int host) {
        return cell.recovery.writers(cell.h(host));
    }

    private void must(boolean so, String otherwise) {
        cell.stage.must(so, "DISK", otherwise);
    }

    private void mustPause(int host, VmId vm) {
        must(cell.stage.await(PAUSE_MS, () -> on(host).isPaused(vm)), "the second writer runs on");
    }

    private void plug() {
        on(2).plug(WEB, cell.h(1), VM, Part.Use.DISK);
        mustPause(2, WEB);
    }

    private void mustStayAsItIs(int owner) {
        for (long ms = 0; ms < SETTLE_MS; ms += 20) {
            cell.run(20);
            must(on(2).isPaused(WEB), "the second writer is resumed");
            must(!on(owner).isPaused(VM), "the owner is paused");
        }
    }

    private void mustResume() {
        on(2).unplug(WEB);
        cell.within(SETTLE_MS, () -> !on(2).isPaused(WEB), "a VM that has given the disk up stays paused");
    }

    private void plugged() {
        plug();
        mustStayAsItIs(1);
        on(2).resume(WEB);
        mustPause(2, WEB);
        mustResume();
    }

    private void outlasts() {
        plug();
        cell.h(1).vms.stop(VM);
        mustStayAsItIs(1);
        on(3).plug(THIRD, cell.h(1), VM, Part.Use.DISK);
        cell.run(SETTLE_MS);
        must(!on(3).isPaused(THIRD), "a VM yields to a paused one");
        on(2).resume(WEB);
        mustPause(2, WEB);
        on(3).unplug(THIRD);
        mustStayAsItIs(1);
        on(2).resume(WEB);
        cell.run(SETTLE_MS);
        must(!on(2).isPaused(WEB), "a sole writer is paused");
    }

    private void cutOff() {
        cell.stage.part(1, 2, 1);
        plug();
        mustStayAsItIs(1);
        mustResume();
    }

    private void restarts() {
        plug();
        for (int host : List.of(2, 1)) {
            cell.h(host).agent.kill(0);
            cell.h(host).agent.start();
            mustStayAsItIs(1);
        }
        mustResume();
    }

    private void migrates() {
        plug();
        new SimMove(cell.h(1), cell.h(3), VM, 0, 0, SimCell.MILLI).begin();
        cell.within(SETTLE_MS, () -> !cell.h(1).vms.isRunning(VM), "the VM does not migrate");
        mustStayAsItIs(3);
    }

    private void atOnce() {
        on(2).plug(WEB, cell.h(1), VM, Part.Use.DISK);
        on(3).plug(THIRD, cell.h(1), VM, Part.Use.DISK);
        cell.h(1).vms.stop(VM);
        cell.run(SETTLE_MS);
        must(on(2).isPaused(WEB) != on(3).isPaused(THIRD), "not exactly one writer is left");
    }

    private SimMove move(long confirmMs) {
        SimMove move = new SimMove(cell.h(1), cell.h(2), VM, 0, 0, 2_000 * SimCell.MILLI);
        move.confirmNs = confirmMs * SimCell.MILLI;
        move.begin();
        return move;
    }

    private void awaitArrival() {
        cell.within(SETTLE_MS, () -> cell.domains(2).running(VM).isPresent(), "the VM does not migrate");
    }

    private void lostAnswer(boolean isCutOff) {
        move(500).losesAnswer = true;
        awaitArrival();
        cell.stage.part(1, 2, isCutOff ? 1 : 0);
        cell.within(SETTLE_MS, () -> cell.domains(1).running(VM).isPresent(), "the source does not resume");
        mustPause(1, VM);
        cell.run(SETTLE_MS);
        must(on(1).isPaused(VM) && !on(2).isPaused(VM), "the copy with the newer memory does not go on alone");
        cell.h(2).vms.stop(VM);
        cell.run(SETTLE_MS);
        must(on(1).isPaused(VM), "the copy with the older memory is resumed");
    }

    private void outruns() {
        cell.domains(1).hasEvents = false;
        move(500);
        awaitArrival();
        cell.run(SETTLE_MS);
        must(!on(2).isPaused(VM), "a sound migration is paused");
    }
}
