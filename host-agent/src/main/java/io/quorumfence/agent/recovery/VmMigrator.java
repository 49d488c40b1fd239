package io.quorumfence.agent.recovery;

import io.quorumfence.agent.host.MigrationRoute;
import io.quorumfence.agent.recovery.core.VmMover;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.agent.recovery.host.MigrationAccess;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.VmFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Live-migrates VMs of this host. The destination's address comes from the agent's own member list. Thread-safe. */
final class VmMigrator {
    private static final Logger LOG = LoggerFactory.getLogger(VmMigrator.class);
    private static final long HANDOVER_MS = 10_000;
    private static final String UNSUPERVISED = "it throttled the guest by more than " + VmMover.THROTTLE_LIMIT_PERCENT
            + " % while the agent was not running";

    private final Host host;
    private final HostWatch watch;
    private final MigrationNetwork network;
    private final Optional<MigrationAccess> access;
    private final MigrationNotes notes;

    private interface Migration {
        /** Returns when the VM has left. */
        void run() throws IOException, InterruptedException;
    }

    VmMigrator(Host host, HostWatch watch, MigrationNetwork network, Path run) {
        this.host = host;
        this.watch = watch;
        this.network = network;
        access = host.hypervisor().migrations();
        notes = new MigrationNotes(run);
    }

    Receipt migrate(Migrate order) {
        Receipt receipt = host.replica().call(core -> core.mover().order(order));
        if (receipt.accepted()) {
            host.threads().execute(() -> carryOut(order, () -> supervised(order)));
        }
        return receipt;
    }

    /** Takes over the migrations of an earlier agent process. Call it once, before the first scan. */
    void adopt() {
        access.ifPresent(libvirt -> notes.all().forEach(note -> {
            Migrate order = note.order();
            LOG.info("supervising the migration of VM {} that an earlier agent process began", name(order));
            host.replica().run(core -> core.mover().adopt(order, note.supervisedNs(), System.nanoTime()));
            host.threads().execute(() -> carryOut(order, () -> adopted(libvirt, order)));
        }));
    }

    private void adopted(MigrationAccess libvirt, Migrate order) throws IOException, InterruptedException {
        new MigrationWatch(host, libvirt, notes, order, name(order)).followAdopted();
        if (libvirt.isActive(order.vm())) {
            throw new IOException(
                    notes.isAborted(order.vm())
                            ? UNSUPERVISED
                            : "it failed or was aborted, and the agent missed libvirt's reason because it restarted;"
                                    + " see the VM's log in /var/log/libvirt/qemu");
        }
    }

    private void carryOut(Migrate order, Migration migration) {
        String name = name(order);
        Consumer<VmMover> end;
        try {
            migration.run();
            LOG.info("migrated VM {} ({}) to {}", name, order.vm(), order.destination());
            end = mover -> mover.ended(order, Optional.empty(), System.nanoTime());
        } catch (IOException | RuntimeException e) {
            LOG.warn("could not migrate VM {} to {}: {}", name, order.destination(), e.getMessage());
            end = failure(order, e);
            if (host.replica().call(core -> core.mover().isBlocked(order.vm(), System.nanoTime()))) {
                access.ifPresent(libvirt -> disconnect(libvirt, order));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        notes.end(order.vm());
        Consumer<VmMover> known = end;
        host.replica().run(core -> known.accept(core.mover()));
        host.hypervisor().invalidate(order.vm());
    }

    private void disconnect(MigrationAccess libvirt, Migrate order) {
        host.threads().execute(() -> {
            try {
                libvirt.disconnect(order.vm());
            } catch (IOException e) {
                LOG.warn("cannot close the connections of the migration of VM {}: {}", name(order), e.getMessage());
            }
        });
    }

    private Consumer<VmMover> failure(Migrate order, Exception error) {
        if (notes.isAborted(order.vm())) {
            return mover -> mover.aborted(order, VmFailure.Abort.AGENT, UNSUPERVISED, System.nanoTime());
        }
        if (error instanceof Hypervisor.Aborted) {
            String why = "libvirt's job was cancelled on " + host.self() + ", as by virsh domjobabort";
            return mover -> mover.aborted(order, VmFailure.Abort.OPERATOR, why, System.nanoTime());
        }
        return mover -> mover.ended(order, Optional.of(String.valueOf(error.getMessage())), System.nanoTime());
    }

    private void supervised(Migrate order) throws IOException, InterruptedException {
        try (Hypervisor.Session session = host.hypervisor().connect()) {
            String address = network.address(order);
            handOver(order);
            FutureTask<Migrate> call = new FutureTask<>(() -> {
                session.migrate(order, MigrationRoute.fromHere(order.transport()), address);
                return order;
            });
            host.threads().execute(call);
            if (access.isPresent()) {
                new MigrationWatch(host, access.get(), notes, order, name(order)).follow(call);
            }
            call.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(Causes.of(e), e);
        }
    }

    private String name(Migrate order) {
        return host.replica()
                .call(core -> core.catalog().entries().vm(order.vm()))
                .map(entry -> entry.profile().name())
                .orElse(order.vm().toString());
    }

    private void handOver(Migrate order) throws IOException, InterruptedException {
        if (!watch.awaitFresh(order.vm(), HANDOVER_MS)) {
            throw new IOException("libvirt on " + host.self() + " did not describe the VM");
        }
        host.replica().run(core -> core.mover().send(order));
        if (!host.replica().await(core -> core.mover().isReceived(order), HANDOVER_MS)) {
            throw new IOException(order.destination() + " did not confirm the VM's autostart and snapshots");
        }
    }
}
