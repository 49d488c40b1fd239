package io.quorumfence.agent.vm.migration;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.libvirt.LibvirtClient;
import io.quorumfence.agent.libvirt.MigrationRoute;
import io.quorumfence.agent.vm.core.migration.MigrationStep;
import io.quorumfence.agent.vm.core.step.HostCommand;
import io.quorumfence.agent.vm.host.domain.ArrivedCopy;
import io.quorumfence.agent.vm.host.domain.LibvirtMigrations;
import io.quorumfence.agent.vm.host.port.ConsoleAddresses;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.port.Handover.Source;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.Hypervisor.MigrationJob;
import io.quorumfence.agent.vm.runner.RecoveryRunner;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the commands of migrations. A destination's address comes from the agent's own member list. */
public final class VmMigrator {

    private static final Logger LOG = LoggerFactory.getLogger(VmMigrator.class);
    private static final long LOOK_MS = 1_000;
    private static final long SOURCE_POLL_MS = 4;
    private static final long OPEN_LIMIT_S = 30;

    private final Hypervisor hypervisor;
    private final Optional<LibvirtMigrations> access;
    private final MigrationNetwork network;
    private final MigrationNotes notes;
    private final Function<HostId, ConsoleAddresses> consoles;
    /** The questions that libvirt has not answered yet. */
    private final Map<VmId, Future<MigrationJob>> asked = new ConcurrentHashMap<>();

    /** Opened beforehand, because the guest is paused until its copy is released. */
    private final Map<Handover.Mark, Future<LibvirtClient>> opened = new ConcurrentHashMap<>();

    public VmMigrator(
            Hypervisor hypervisor,
            MigrationNetwork network,
            MigrationNotes notes,
            Function<HostId, ConsoleAddresses> consoles) {
        this.consoles = consoles;
        this.hypervisor = hypervisor;
        this.network = network;
        access = hypervisor.libvirt().map(LibvirtMigrations::new);
        this.notes =
                hypervisor.libvirt().map(libvirt -> notes.of(libvirt.uri())).orElse(notes);
    }

    public void serve(RecoveryRunner runner, Executor threads) {
        runner.run(HostCommand.MigrateVm.class, threads, it -> migrate(it.handover()));
        serveHandovers(runner, threads);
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
            }
        });
        runner.serve(HostCommand.EndMigration.class, threads, it -> {
            asked.remove(it.vm());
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

    private void serveHandovers(RecoveryRunner runner, Executor threads) {
        runner.serve(HostCommand.ReadSource.class, threads, it -> source(it.handover(), it.awaitsJob()));
        runner.run(HostCommand.SaveHandover.class, threads, it -> notes.save(it.handover()));
        runner.run(HostCommand.ReleaseCopy.class, threads, it -> release(it.handover()));
        runner.run(HostCommand.DiscardCopy.class, threads, it -> {
            if (access.isPresent()) {
                notes.run(it.handover(), "discard", uri(it.handover()));
            }
        });
        runner.run(HostCommand.ResumeSource.class, threads, it -> notes.run(it.handover(), "resume", ""));
        runner.run(HostCommand.EndHandover.class, threads, it -> {
            notes.end(it.handover());
            Future<LibvirtClient> unused = opened.remove(it.handover().mark());
            if (unused != null) {
                try {
                    unused.get().disconnect();
                } catch (ExecutionException e) {
                    LOG.debug("libvirt on a migration's destination was not reached: {}", Causes.of(e));
                }
            }
        });
    }

    /** The migrations of an earlier agent process. */
    public List<HostCommand.MigrationNote> inherit() {
        List<HostCommand.MigrationNote> all = access.isPresent() ? notes.all() : List.of();
        for (HostCommand.MigrationNote note : all) {
            try {
                notes.begin(note.order());
            } catch (IOException e) {
                LOG.warn(
                        "if this agent stops, nothing will supervise the migration of VM {}: {}",
                        note.order().vm(),
                        Causes.of(e));
            }
        }
        return all;
    }

    public List<Handover> inheritHandovers() {
        return access.isPresent() ? notes.handovers() : List.of();
    }

    private void migrate(Handover handover) throws IOException, InterruptedException {
        Migrate order = handover.order();
        try (Hypervisor.Session session = hypervisor.connect()) {
            String address = network.address(order);
            MigrationRoute route = MigrationRoute.fromHere(order.transport());
            if (access.isPresent()) {
                String uri = route.uri(order.destination(), address);
                notes.begin(order);
                notes.begin(handover, uri);
                Future<LibvirtClient> destination =
                        Threads.call("migration-destination", () -> LibvirtClient.connect(uri));
                opened.put(handover.mark(), destination);
                attempt(
                        "its guest may stay paused if the destination fails",
                        order.vm(),
                        "prepare",
                        address.replaceAll("[\\[\\]]", ""));
                requireAnswer(destination, order.destination());
            }
            session.migrate(handover, route, address, consoles.apply(order.destination()));
        }
    }

    /** libvirt would wait without a limit for a daemon that hangs, and the VM could go to no other host meanwhile. */
    private static void requireAnswer(Future<LibvirtClient> connection, HostId host)
            throws IOException, InterruptedException {
        try {
            connection.get(OPEN_LIMIT_S, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            LOG.debug("the migration will tell why libvirt on {} refuses connections: {}", host, Causes.of(e));
        } catch (TimeoutException e) {
            throw new IOException("libvirt on " + host + " did not answer within " + OPEN_LIMIT_S + " s", e);
        }
    }

    private String uri(Handover handover) throws IOException {
        Migrate order = handover.order();
        return MigrationRoute.fromHere(order.transport()).uri(order.destination(), network.address(order));
    }

    private Source source(Handover handover, boolean awaitsJob) throws IOException, InterruptedException {
        SourceCopy copy = new SourceCopy(
                Path.of("/"), handover.name(), handover.mark().from().domainId());
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LOOK_MS);
        while (true) {
            Source read = copy.read();
            Source found = read == Source.CONFIRMED && notes.hasFailed(handover) ? Source.OTHER : read;
            boolean waits = found == Source.MIGRATING || (awaitsJob && found != Source.CONFIRMED);
            if (!waits || System.nanoTime() - endNs >= 0) {
                return found;
            }
            Thread.sleep(SOURCE_POLL_MS);
        }
    }

    /** A call to libvirt has no time limit, so every try but the first is the script's. */
    private void release(Handover handover) throws IOException, InterruptedException {
        Future<LibvirtClient> first = opened.remove(handover.mark());
        if (first != null) {
            try {
                Threads.call("migration-release", () -> {
                            LibvirtClient destination = first.get();
                            try {
                                return ArrivedCopy.release(destination, handover.vm(), handover.mark());
                            } finally {
                                destination.disconnect();
                            }
                        })
                        .get(LOOK_MS, TimeUnit.MILLISECONDS);
                return;
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("cannot release VM {} over the open connection: {}", handover.vm(), Causes.of(e));
            }
        }
        notes.run(handover, "release", uri(handover));
    }

    private void attempt(String otherwise, VmId vm, Object... words) {
        try {
            notes.run(vm, words);
        } catch (IOException e) {
            LOG.warn("cannot {} the migration of VM {}, so {}: {}", words[0], vm, otherwise, Causes.of(e));
        }
    }

    /** qemu answers nothing during the switch-over, so libvirt's own state comes first. */
    private MigrationJob look(Migrate order) throws IOException, InterruptedException {
        LibvirtMigrations libvirt = access.orElseThrow();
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
