package io.quorumfence.agent.peer;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PlaneId;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where peers are, and how long a question to one may take.
 *
 * @param doors for each peer its addresses in the configured order of the networks
 * @param hedge wait for the answer on one network before the next is tried as well
 * @param deadline longest time of a whole call
 */
public record PeerSettings(Map<HostId, List<Door>> doors, int port, TlsFiles tls, Duration hedge, Duration deadline) {
    public static final Duration HEDGE = Duration.ofMillis(250);
    public static final Duration DEADLINE = Duration.ofMillis(1500);

    /** One address of a peer. */
    public record Door(PlaneId plane, String address) {
        @Override
        public String toString() {
            return plane + " " + address;
        }
    }

    public PeerSettings {
        doors = Map.copyOf(doors);
    }

    /** Every other member that has not been removed, with the published times. */
    public static PeerSettings of(CellConfig cell, int port, TlsFiles tls) {
        Map<HostId, List<Door>> doors = cell.members().stream()
                .filter(member -> !member.removed() && !member.host().equals(cell.host()))
                .collect(Collectors.toMap(Member::host, member -> doors(cell, member)));
        return new PeerSettings(doors, port, tls, HEDGE, DEADLINE);
    }

    /** A client with its own connections to these peers. */
    public PeerClient client(Vertx vertx, Duration connectLimit) {
        return new PeerClient(vertx, tls.trust(), tls.identity(), port, this::addresses, connectLimit);
    }

    private List<String> addresses(HostId peer) {
        return doors.getOrDefault(peer, List.of()).stream().map(Door::address).toList();
    }

    private static List<Door> doors(CellConfig cell, Member member) {
        return cell.planes().stream()
                .flatMap(plane ->
                        Stream.ofNullable(member.addresses().get(plane)).map(address -> new Door(plane, address)))
                .toList();
    }
}
