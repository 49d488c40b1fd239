package io.quorumfence.agent.recovery.migration;

import io.quorumfence.agent.host.MigrationRoute;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.recovery.core.step.HostCommand;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.agent.recovery.host.Hypervisor.MigrationJob;
import io.quorumfence.agent.recovery.host.MigrationAccess;
import io.quorumfence.agent.recovery.runner.RecoveryRunner;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Carries out the commands of migrations. A destination's address comes from the agent's own member list. */
public final class VmMigrator {

    private static final long LOOK_MS = 1_000;

    private final Hypervisor hypervisor;
    private final Optional<MigrationAccess> access;
    private final MigrationNetwork network;
    private final MigrationNotes notes;
    /** The questions that libvirt has not answered yet. */
    private final Map<VmId, Future<MigrationJob>> asked = new ConcurrentHashMap<>();

    public VmMigrator(Hypervisor hypervisor, MigrationNetwork network, MigrationNotes notes) {
        this.hypervisor = hypervisor;
        this.network = network;
        this.notes = notes;
        access = hypervisor.migrations();
    }

    public void serve(RecoveryRunner runner, Executor threads) {
        runner.run(HostCommand.MigrateVm.class, threads, it -> migrate(it.order()));
        runner.serve(HostCommand.ReadMigration.class, threads, it -> look(it.order()));
        runner.serve(
                HostCommand.IsActive.class, threads, it -> access.orElseThrow().isActive(it.vm()));
        runner.run(HostCommand.Steer.class, threads, it -> {
            switch (it.means()) {
                case ALLOW_PAUSE -> access.orElseThrow().allowPause(it.vm(), it.pauseMs());
                case ABORT -> access.orElseThrow().abort(it.vm());
                case DISCONNECT -> access.orElseThrow().disconnect(it.vm());
            }
        });
        runner.serve(HostCommand.EndMigration.class, threads, it -> {
            asked.remove(it.vm());
            return notes.end(it.vm());
        });
    }

    /** The migrations of an earlier agent process. */
    public List<HostCommand.MigrationNote> inherit() {
        List<HostCommand.MigrationNote> all = access.isPresent() ? notes.all() : List.of();
        all.forEach(note -> notes.begin(note.order(), access.orElseThrow().uri()));
        return all;
    }

    private void migrate(Migrate order) throws IOException {
        try (Hypervisor.Session session = hypervisor.connect()) {
            String address = network.address(order);
            access.ifPresent(libvirt -> notes.begin(order, libvirt.uri()));
            session.migrate(order, MigrationRoute.fromHere(order.transport()), address);
        }
    }

    /** qemu answers nothing during the switch-over, so libvirt's own state comes first. */
    private MigrationJob look(Migrate order) throws InterruptedException {
        MigrationAccess libvirt = access.orElseThrow();
        notes.renew(order);
        Future<MigrationJob> answer =
                asked.computeIfAbsent(order.vm(), vm -> Threads.call("migration-job", () -> libvirt.job(vm)));
        MigrationJob job = MigrationJob.of(MigrationJob.State.UNKNOWN);
        try {
            job = answer.get(LOOK_MS, TimeUnit.MILLISECONDS);
            asked.remove(order.vm());
        } catch (ExecutionException | TimeoutException e) {
            asked.values().removeIf(one -> one.equals(answer) && e instanceof ExecutionException);
        }
        return libvirt.isSwitchingOver(order.vm()) ? MigrationJob.of(MigrationJob.State.SWITCHING) : job;
    }
}
