package io.quorumfence.agent.vm.migration;

import io.quorumfence.agent.peer.PathProbe;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the address to which a VM migrates: that on the ordered network, unless only another one works. */
public record MigrationNetwork(Map<HostId, List<PeerSettings.Door>> peers, Predicate<String> answers) {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationNetwork.class);

    /** A busy agent is no reason to take another network. */
    public static MigrationNetwork of(PeerSettings peers, Supplier<PathProbe> probe) {
        return new MigrationNetwork(
                peers.doors(),
                address -> peers.doors().entrySet().stream()
                        .filter(peer -> peer.getValue().stream()
                                .anyMatch(door -> door.address().equals(address)))
                        .map(peer -> probe.get().test(peer.getKey(), address))
                        .anyMatch(
                                verdict -> verdict == PathProbe.Verdict.WORKS || verdict == PathProbe.Verdict.UNKNOWN));
    }

    /** Blocks. An IPv6 address is in brackets. If no network works, libvirt's error will be about the ordered one. */
    String address(Migrate order) throws IOException {
        List<PeerSettings.Door> doors = peers.getOrDefault(order.destination(), List.of());
        PeerSettings.Door ordered = doors.stream()
                .filter(door -> order.plane().isEmpty() || door.plane().value().equals(order.plane()))
                .findFirst()
                .orElseThrow(() -> new IOException("the source's agent.yaml has no address of " + order.destination()
                        + " on plane '" + order.plane() + "'"));
        PeerSettings.Door chosen = Stream.concat(Stream.of(ordered), doors.stream())
                .distinct()
                .filter(door -> doors.size() == 1 || answers.test(door.address()))
                .findFirst()
                .orElse(ordered);
        if (!chosen.equals(ordered)) {
            LOG.warn(
                    "{} does not answer on the network {}, or large packets are lost there, so VM {} migrates on {}",
                    order.destination(),
                    ordered.plane(),
                    order.vm(),
                    chosen.plane());
        }
        return chosen.address().contains(":") ? "[" + chosen.address() + "]" : chosen.address();
    }
}
