package io.quorumfence.agent.recovery.migration;

import io.quorumfence.agent.effect.peer.PeerSettings;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the address to which a VM migrates: that on the ordered network, unless only another one works. */
public record MigrationNetwork(Map<HostId, List<PeerSettings.Door>> peers, Predicate<String> answers) {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationNetwork.class);

    /** Outlasts one lost packet on a link that other migrations fill. */
    private static final int CONNECT_MS = 2_500;

    /** A network works if the destination's agent takes a connection on it. */
    public static MigrationNetwork of(PeerSettings peers) {
        return new MigrationNetwork(peers.doors(), address -> {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, peers.port()), CONNECT_MS);
                return true;
            } catch (IOException e) {
                return false;
            }
        });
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
                    "{} does not answer on the network {}, so VM {} migrates on {}",
                    order.destination(),
                    ordered.plane(),
                    order.vm(),
                    chosen.plane());
        }
        return chosen.address().contains(":") ? "[" + chosen.address() + "]" : chosen.address();
    }
}
