package io.quorumfence.agent.recovery;

import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.host.MigrationRoute;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Live-migrates VMs of this host. The destination's address comes from the agent's own member list. Thread-safe. */
final class VmMigrator {
    private static final Logger LOG = LoggerFactory.getLogger(VmMigrator.class);
    private static final long HANDOVER_MS = 10_000;

    private final Host host;
    private final HostWatch watch;
    private final Map<HostId, List<PeerSettings.Door>> peers;

    VmMigrator(Host host, HostWatch watch, Map<HostId, List<PeerSettings.Door>> peers) {
        this.host = host;
        this.watch = watch;
        this.peers = peers;
    }

    Receipt migrate(Migrate order) {
        Receipt receipt = host.replica().call(core -> core.mover().order(order));
        if (receipt.accepted()) {
            host.threads().execute(() -> {
                Optional<String> failure = run(order);
                host.replica().run(core -> core.mover().ended(order, failure, System.nanoTime()));
                host.hypervisor().invalidate(order.vm());
            });
        }
        return receipt;
    }

    private Optional<String> run(Migrate order) {
        String name = host.replica()
                .call(core -> core.catalog().entries().vm(order.vm()))
                .map(entry -> entry.profile().name())
                .orElse("");
        try (Hypervisor.Session session = host.hypervisor().connect()) {
            String address = address(peers, order);
            handOver(order);
            session.migrate(order, MigrationRoute.fromHere(order.transport()), address);
            LOG.info("migrated VM {} ({}) to {}", name, order.vm(), order.destination());
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            LOG.warn("could not migrate VM {} to {}: {}", name, order.destination(), e.getMessage());
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void handOver(Migrate order) throws IOException {
        try {
            if (!watch.awaitFresh(order.vm(), HANDOVER_MS)) {
                throw new IOException("libvirt on " + host.self() + " did not describe the VM");
            }
            host.replica().run(core -> core.mover().send(order));
            if (!host.replica().await(core -> core.mover().isReceived(order), HANDOVER_MS)) {
                throw new IOException(order.destination() + " did not confirm the VM's autostart and snapshots");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the agent is stopping", e);
        }
    }

    static String address(Map<HostId, List<PeerSettings.Door>> peers, Migrate order) throws IOException {
        return peers.getOrDefault(order.destination(), List.of()).stream()
                .filter(door -> order.plane().isEmpty() || door.plane().value().equals(order.plane()))
                .map(door -> door.address().contains(":") ? "[" + door.address() + "]" : door.address())
                .findFirst()
                .orElseThrow(() -> new IOException("the source's agent.yaml has no address of " + order.destination()
                        + " on plane '" + order.plane() + "'"));
    }
}
