package io.quorumfence.agent.recovery.migration;

import io.quorumfence.agent.host.MigrationRoute;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.recovery.core.MigrationStep;
import io.quorumfence.agent.recovery.core.step.HostCommand;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.agent.recovery.host.Hypervisor.MigrationJob;
import io.quorumfence.agent.recovery.host.MigrationAccess;
import io.quorumfence.agent.recovery.runner.RecoveryRunner;
import io.quorumfence.cause.Causes;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the commands of migrations. A destination's address comes from the agent's own member list. */
public final class VmMigrator {

    private static final Logger LOG = LoggerFactory.getLogger(VmMigrator.class);
    private static final long LOOK_MS = 1_000;

    private final Hypervisor hypervisor;
    private final Optional<MigrationAccess> access;
    private final MigrationNetwork network;
    private final MigrationNotes notes;
    /** The questions that libvirt has not answered yet. */
    private final Map<VmId, Future<MigrationJob>> asked = new ConcurrentHashMap<>();

    private final Map<VmId, DestinationWatch> destinations = new ConcurrentHashMap<>();

    public VmMigrator(Hypervisor hypervisor, MigrationNetwork network, MigrationNotes notes) {
        this.hypervisor = hypervisor;
        this.network = network;
        access = hypervisor.migrations();
        this.notes = access.map(libvirt -> notes.of(libvirt.uri())).orElse(notes);
    }

    public void serve(RecoveryRunner runner, Executor threads) {
        runner.run(HostCommand.MigrateVm.class, threads, it -> migrate(it.order()));
        runner.serve(HostCommand.ReadMigration.class, threads, it -> look(it.order()));
        runner.serve(
                HostCommand.IsActive.class, threads, it -> access.orElseThrow().isActive(it.vm()));
        runner.run(HostCommand.Steer.class, threads, it -> {
            switch (it.means()) {
                case ALLOW_PAUSE -> access.orElseThrow().allowPause(it.vm(), it.amount());
                case ABORT -> access.orElseThrow().abort(it.vm());
                case DISCONNECT ->
                    LOG.info(
                            "closed {} connections of the migration of VM {}",
                            notes.run(it.vm(), "disconnect").lines().count(),
                            it.vm());
                case LIMIT_THROTTLE -> notes.run(it.vm(), "limit", it.amount());
                case KILL_SOURCE -> notes.run(it.vm(), "kill");
            }
        });
        runner.serve(HostCommand.EndMigration.class, threads, it -> {
            asked.remove(it.vm());
            Optional.ofNullable(destinations.remove(it.vm())).ifPresent(DestinationWatch::end);
            if (notes.hasLimitedThrottle(it.vm())) {
                attempt(
                        "later migrations may throttle it too little",
                        it.vm(),
                        "limit",
                        MigrationStep.LimitThrottle.NONE);
            }
            return notes.end(it.vm());
        });
    }

    /** The migrations of an earlier agent process. */
    public List<HostCommand.MigrationNote> inherit() {
        List<HostCommand.MigrationNote> all = access.isPresent() ? notes.all() : List.of();
        all.forEach(note -> notes.begin(note.order()));
        return all;
    }

    private void migrate(Migrate order) throws IOException {
        try (Hypervisor.Session session = hypervisor.connect()) {
            String address = network.address(order);
            if (access.isPresent()) {
                notes.begin(order);
                attempt(
                        "its guest may stay paused if the destination fails",
                        order.vm(),
                        "prepare",
                        address.replaceAll("[\\[\\]]", ""));
                watch(order, address);
            }
            session.migrate(order, MigrationRoute.fromHere(order.transport()), address);
        }
    }

    private void attempt(String otherwise, VmId vm, Object... words) {
        try {
            notes.run(vm, words);
        } catch (IOException e) {
            LOG.warn("cannot {} the migration of VM {}, so {}: {}", words[0], vm, otherwise, Causes.of(e));
        }
    }

    private DestinationWatch watch(Migrate order, String address) {
        String uri = MigrationRoute.fromHere(order.transport()).uri(order.destination(), address);
        return destinations.computeIfAbsent(order.vm(), vm -> DestinationWatch.of(uri));
    }

    /** qemu answers nothing during the switch-over, so libvirt's own state comes first. */
    private MigrationJob look(Migrate order) throws IOException, InterruptedException {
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
        if (libvirt.isSwitchingOver(order.vm())) {
            boolean isHandedOver = notes.run(order.vm(), "phase").equals("handed-over");
            return MigrationJob.of(isHandedOver ? MigrationJob.State.HANDED_OVER : MigrationJob.State.SWITCHING);
        }
        if (job.state() != MigrationJob.State.COPYING) {
            return job;
        }
        DestinationWatch known = destinations.get(order.vm());
        // An adopted migration has none yet.
        DestinationWatch destination = known == null ? watch(order, network.address(order)) : known;
        return destination.wasHeard() ? job : job.unheard();
    }
}
