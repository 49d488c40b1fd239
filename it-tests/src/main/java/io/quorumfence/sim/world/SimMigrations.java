package io.quorumfence.sim.world;

import io.quorumfence.agent.recovery.core.MigrationStep;
import io.quorumfence.agent.recovery.core.VmMover;
import io.quorumfence.agent.recovery.host.Hypervisor.MigrationJob;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.VmFailure;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The migrations of one agent process. It follows the core's steps, as VmMigrator and MigrationWatch do. */
final class SimMigrations {
    private static final long PREPARE_NS = 20 * SimCell.MILLI;
    private static final long LOOK_NS = 100 * SimCell.MILLI;
    private static final long SUPERVISE_NS = 1_000 * SimCell.MILLI;
    private static final int HANDOVER_LOOKS = 100;

    /** What an agent leaves in the run directory for its successor, and the job that libvirt goes on with. */
    record Note(Migrate order, SimTransfer transfer, int boot, long supervisedNs) {}

    private final SimRecoveryProcess process;
    private final SimHost host;
    private final SimRecovery recovery;
    private final VmMover mover;
    private final Map<VmId, Note> notes;

    SimMigrations(SimRecoveryProcess process, SimRecovery recovery) {
        this.process = process;
        this.recovery = recovery;
        host = process.host;
        mover = process.core.mover();
        notes = recovery.agent(host).migrationNotes;
    }

    /** Returns whether the core took the order. */
    boolean migrate(Migrate order) {
        if (!mover.order(order).accepted()) {
            return false;
        }
        recovery.migrations++;
        process.scan();
        mover.send(order);
        handOver(order, HANDOVER_LOOKS);
        return true;
    }

    /** Takes over the migrations of an earlier process of this boot. */
    void adopt() {
        notes.values().removeIf(note -> note.boot() != host.boots);
        for (Note note : List.copyOf(notes.values())) {
            mover.adopt(note.order(), note.supervisedNs(), host.nowNs());
            followAdopted(note.order(), note.transfer());
        }
    }

    private void handOver(Migrate order, int looks) {
        if (mover.isReceived(order)) {
            SimTransfer transfer =
                    new SimTransfer(recovery.links, host, host.cell.host(order.destination()), order.vm());
            transfer.allowPause(
                    Math.min(transfer.allowedPauseMs(), order.limitsOrDefault().maxPauseMs()));
            note(order, transfer);
            new SimMove(transfer, PREPARE_NS, recovery.links.setupNs).begin();
            follow(order, transfer, SUPERVISE_NS);
        } else if (looks > 0) {
            process.after(LOOK_NS, () -> handOver(order, looks - 1));
        } else {
            mover.ended(order, Optional.of("the destination did not confirm"), host.nowNs());
        }
    }

    /** @param dueInNs until the core's next look at the statistics */
    private void follow(Migrate order, SimTransfer transfer, long dueInNs) {
        if (isUnderWay(order.vm())) {
            if (dueInNs == 0) {
                supervise(order, transfer);
            }
            process.after(LOOK_NS, () -> follow(order, transfer, (dueInNs == 0 ? SUPERVISE_NS : dueInNs) - LOOK_NS));
        } else if (transfer.isAborted()) {
            notes.remove(order.vm());
            mover.aborted(order, VmFailure.Abort.OPERATOR, "libvirt's job was cancelled", host.nowNs());
        } else {
            end(order);
        }
    }

    /** This process has no call to libvirt whose result would say how the migration ended. */
    private void followAdopted(Migrate order, SimTransfer transfer) {
        process.after(SUPERVISE_NS, () -> {
            if (supervise(order, transfer)) {
                followAdopted(order, transfer);
            } else {
                end(order);
            }
        });
    }

    /** Returns false once the core has seen an adopted migration end. */
    private boolean supervise(Migrate order, SimTransfer transfer) {
        note(order, transfer);
        MigrationJob job = host.vms.libvirtHangs
                ? MigrationJob.of(MigrationJob.State.UNKNOWN)
                : isUnderWay(order.vm()) ? transfer.job() : MigrationJob.of(MigrationJob.State.NONE);
        MigrationStep step = mover.supervise(order.vm(), job, host.nowNs()).orElse(null);
        if (step instanceof MigrationStep.AllowPause allow) {
            transfer.allowPause(allow.pauseMs());
        } else if (step instanceof MigrationStep.Abort abort) {
            host.note("aborts the migration of " + order.vm() + ": " + abort.why());
            transfer.abort();
        }
        return !(step instanceof MigrationStep.Ended);
    }

    private void end(Migrate order) {
        notes.remove(order.vm());
        mover.ended(order, Optional.of("failed").filter(any -> host.vms.isRunning(order.vm())), host.nowNs());
    }

    private void note(Migrate order, SimTransfer transfer) {
        notes.put(order.vm(), new Note(order, transfer, host.boots, host.nowNs()));
    }

    private boolean isUnderWay(VmId vm) {
        return host.vms.leaving.contains(vm) || host.vms.isHandedOver(vm);
    }
}
