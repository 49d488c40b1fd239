package io.quorumfence.agent.recovery;

import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Live-migrates VMs of this host. The destination's address comes from the agent's own member list. Thread-safe. */
final class VmMigrator {
    private static final Logger LOG = LoggerFactory.getLogger(VmMigrator.class);
    private static final int JOBS_MAX = 2;

    private final HostId self;
    private final Map<HostId, List<PeerSettings.Door>> peers;
    private final Replica replica;
    private final Hypervisor hypervisor;
    private final Executor threads;
    private final Map<VmId, Migrate> jobs = new ConcurrentHashMap<>();

    VmMigrator(
            HostId self,
            Map<HostId, List<PeerSettings.Door>> peers,
            Replica replica,
            Hypervisor hypervisor,
            Executor threads) {
        this.self = self;
        this.peers = peers;
        this.replica = replica;
        this.hypervisor = hypervisor;
        this.threads = threads;
    }

    List<Migrate> underWay() {
        return List.copyOf(jobs.values());
    }

    synchronized Receipt migrate(Migrate order) {
        Optional<VmEntry> here = replica.find(order.vm())
                .map(Bundle.Vm::entry)
                .filter(entry -> entry.state() == VmEntry.State.RUNNING
                        && entry.at().host().equals(self));
        if (here.isEmpty()) {
            return new Receipt(false, "the VM does not run here");
        }
        if (jobs.size() >= JOBS_MAX || jobs.putIfAbsent(order.vm(), order) != null) {
            return new Receipt(false, "migrations are under way");
        }
        threads.execute(() -> run(order, here.get()));
        return Receipt.ACCEPTED;
    }

    private void run(Migrate order, VmEntry entry) {
        try (Hypervisor.Session session = hypervisor.connect()) {
            String address = address(order);
            session.migrate(
                    order.vm(),
                    switch (order.transport()) {
                        case SSH -> "qemu+ssh://" + address + "/system?no_tty=1";
                        case TCP -> "qemu+tcp://" + address + "/system";
                        // libvirt checks the name in the peer's certificate.
                        case TLS -> "qemu+tls://" + order.destination() + "/system";
                    },
                    address,
                    order.unsafe());
            LOG.info("migrated VM {} ({}) to {}", entry.profile().name(), entry.vm(), order.destination());
        } catch (IOException e) {
            LOG.warn("could not migrate VM {} to {}: {}", entry.profile().name(), order.destination(), e.getMessage());
            replica.edit(
                    entry,
                    current -> current.failed(
                            order.destination(), VmFailure.Kind.MIGRATION, String.valueOf(e.getMessage())));
        } finally {
            jobs.remove(order.vm());
        }
    }

    private String address(Migrate order) throws IOException {
        return peers.getOrDefault(order.destination(), List.of()).stream()
                .filter(door -> order.plane().isEmpty() || door.plane().value().equals(order.plane()))
                .map(door -> door.address().contains(":") ? "[" + door.address() + "]" : door.address())
                .findFirst()
                .orElseThrow(() -> new IOException("agent.yaml of " + self + " has no address of " + order.destination()
                        + " on plane '" + order.plane() + "'"));
    }
}
