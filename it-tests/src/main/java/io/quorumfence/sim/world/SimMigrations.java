package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.step.Call;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.port.Handover.Source;
import io.quorumfence.agent.vm.host.port.Hypervisor.MigrationJob;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.sim.world.SimRecoveryProcess.End;
import java.util.Map;
import java.util.Objects;

/** libvirt's migrations, as one agent process sees them. */
final class SimMigrations {

    private static final long PREPARE_NS = 20 * SimCell.MILLI;
    private static final long LOOK_NS = 100 * SimCell.MILLI;
    private static final int SOURCE_LOOKS = 10;
    private static final long CALL_LIMIT_NS = 10_000 * SimCell.MILLI;

    /** What an agent leaves in the run directory for its successor, and the job that libvirt goes on with. */
    record Note(HostCommand.MigrationNote note, SimTransfer transfer, int boot) {}

    private final SimRecoveryProcess process;
    private final SimHost host;
    private final SimRecovery recovery;
    private final Map<VmId, Note> notes;
    private final Map<Handover.Mark, Handover> handovers;

    SimMigrations(SimRecoveryProcess process, SimRecovery recovery) {
        this.process = process;
        this.recovery = recovery;
        host = process.host;
        notes = recovery.agent(host).migrationNotes;
        handovers = recovery.agent(host).handovers;
    }

    void serve() {
        process.serve(HostCommand.MigrateVm.class, (it, end) -> migrate(it.handover(), end));
        serveHandovers();
        process.answer(HostCommand.ReadMigration.class, it -> look(it.order()));
        process.answer(HostCommand.IsActive.class, it -> host.vms.isRunning(it.vm()));
        process.run(HostCommand.Steer.class, it -> {
            SimTransfer transfer = transfer(it.vm());
            switch (it.means()) {
                case ALLOW_PAUSE -> transfer.allowPause(it.amount());
                case LIMIT_THROTTLE -> transfer.limitThrottle((int) it.amount());
                case ABORT -> transfer.abort();
                case DISCONNECT -> transfer.disconnect();
            }
        });
        process.answer(HostCommand.EndMigration.class, it -> {
            notes.remove(it.vm());
            return false;
        });
    }

    private void serveHandovers() {
        process.serve(HostCommand.ReadSource.class, (it, end) -> readSource(it, SOURCE_LOOKS, end));
        process.run(
                HostCommand.SaveHandover.class,
                it -> handovers.replace(it.handover().mark(), it.handover()));
        process.serve(HostCommand.ReleaseCopy.class, (it, end) -> tell(it.handover(), SimVms::releaseCopy, end));
        process.serve(HostCommand.DiscardCopy.class, (it, end) -> tell(it.handover(), SimVms::discardCopy, end));
        process.run(HostCommand.ResumeSource.class, it -> transfer(it.handover()).isHeld = false);
        process.run(
                HostCommand.EndHandover.class,
                it -> handovers.remove(it.handover().mark()));
    }

    private void readSource(HostCommand.ReadSource read, int looks, End<Source> end) {
        SimTransfer transfer = transfer(read.handover());
        Source source = transfer.isConfirmed()
                ? Source.CONFIRMED
                : isUnderWay(transfer.vm) ? Source.MIGRATING : transfer.isHeld() ? Source.HELD : Source.OTHER;
        if (looks > 0 && source != Source.CONFIRMED && (read.awaitsJob() || source == Source.MIGRATING)) {
            process.after(LOOK_NS, () -> readSource(read, looks - 1, end));
        } else {
            end.with(source);
        }
    }

    private interface Word {
        void to(SimVms destination, VmId vm, Handover.Mark mark);
    }

    private void tell(Handover handover, Word word, End<HostCommand.Done> end) {
        SimTransfer transfer = transfer(handover);
        if (transfer.reachesLibvirt()) {
            word.to(transfer.to.vms, handover.vm(), handover.mark());
            process.after(SimCell.MILLI, () -> end.with(HostCommand.Done.DONE));
        } else {
            process.after(CALL_LIMIT_NS, () -> end.fails(Call.Failure.of("its libvirt did not answer")));
        }
    }

    private SimTransfer transfer(Handover handover) {
        return Objects.requireNonNull(recovery.links.byMark.get(handover.mark()));
    }

    private void migrate(Handover handover, End<HostCommand.Done> end) {
        RecoveryCalls.Migrate order = handover.order();
        recovery.migrations++;
        recovery.intents.migrates(host, order.vm(), order.destination());
        SimTransfer transfer =
                new SimTransfer(recovery.links, host, host.cell.host(order.destination()), order.vm(), handover.mark());
        recovery.links.byMark.put(handover.mark(), transfer);
        handovers.put(handover.mark(), handover);
        transfer.allowPause(
                Math.min(transfer.allowedPauseMs(), order.limitsOrDefault().maxPauseMs()));
        note(order, transfer);
        boolean wasRunning = host.vms.isRunning(order.vm());
        recovery.qemus.whenAnswering(process, order.vm(), () -> {
            if (wasRunning && !host.vms.isRunning(order.vm())) {
                end.fails(Call.Failure.of("the domain is not running"));
                return;
            }
            new SimMove(transfer, PREPARE_NS, recovery.links.setupNs).begin();
            awaitEnd(transfer, end);
        });
    }

    private void awaitEnd(SimTransfer transfer, End<HostCommand.Done> end) {
        if (isUnderWay(transfer.vm)) {
            process.after(LOOK_NS, () -> awaitEnd(transfer, end));
        } else if (transfer.isAborted()) {
            end.fails(new Call.Failure(Call.Failure.Kind.ABORTED, "libvirt's job was cancelled"));
        } else if (!transfer.isConfirmed()) {
            end.fails(Call.Failure.of("failed"));
        } else {
            end.with(HostCommand.Done.DONE);
        }
    }

    private MigrationJob look(RecoveryCalls.Migrate order) {
        note(order, transfer(order.vm()));
        return host.vms.libvirtHangs || recovery.qemus.isAwaited(order.vm())
                ? MigrationJob.of(MigrationJob.State.UNKNOWN)
                : isUnderWay(order.vm()) ? transfer(order.vm()).job() : MigrationJob.of(MigrationJob.State.NONE);
    }

    private void note(RecoveryCalls.Migrate order, SimTransfer transfer) {
        notes.put(order.vm(), new Note(new HostCommand.MigrationNote(order, host.nowNs()), transfer, host.boots));
    }

    private SimTransfer transfer(VmId vm) {
        return Objects.requireNonNull(notes.get(vm)).transfer;
    }

    private boolean isUnderWay(VmId vm) {
        return host.vms.leaving.contains(vm) || host.vms.isHandedOver(vm);
    }
}
