package io.quorumfence.agent.daemon;

import io.quorumfence.agent.api.ApiCall;
import io.quorumfence.agent.host.Periodic;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.peer.PathProbe;
import io.quorumfence.agent.peer.PathProbe.Verdict;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.agent.peer.PeerSettings.Door;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Raises an alert while a network loses large packets. It tests one peer at a time. */
final class LargePacketWatch {
    private static final Duration PAUSE = Duration.ofSeconds(4);
    private static final int LOSSES_UNTIL_ALERT = 3;

    private record Link(HostId peer, Door door) {}

    private final HostId self;
    private final Map<HostId, List<Door>> peers;
    private final BiFunction<HostId, String, Verdict> probe;
    private final Function<PlaneId, String> mtu;
    private final Executor threads = Threads.queueing("large-packets", 8);

    /** How many tests in a row each link has failed. */
    private Map<Link, Integer> losses = Map.of();

    private volatile List<StatusMessage.Alert> alerts = List.of();
    private int turn;

    LargePacketWatch(
            HostId self,
            Map<HostId, List<Door>> peers,
            BiFunction<HostId, String, Verdict> probe,
            Function<PlaneId, String> mtu) {
        this.self = self;
        this.peers = new TreeMap<>(peers);
        this.probe = probe;
        this.mtu = mtu;
    }

    static LargePacketWatch of(CellConfig cell, Vertx vertx, PeerSettings peers) {
        Map<PlaneId, String> own = cell.members().get(cell.indexOf(cell.host())).addresses();
        return new LargePacketWatch(
                cell.host(),
                peers.doors(),
                new PathProbe(vertx, peers)::test,
                plane -> mtuOf(own.getOrDefault(plane, "0.0.0.0")));
    }

    private static String mtuOf(String address) {
        try {
            NetworkInterface card = NetworkInterface.getByInetAddress(InetAddress.getByName(address));
            return card == null ? "unknown" : String.valueOf(card.getMTU());
        } catch (IOException e) {
            return "unknown";
        }
    }

    /** The route that answers the peers' tests. */
    static ApiCall<?> route() {
        return new ApiCall<>(PathProbe.ECHO, Threads.queueing("echo", 1), CompletableFuture::completedFuture);
    }

    void start() {
        Periodic.every("large-packet-watch", PAUSE, this::look).runNow();
    }

    /** Does not block. */
    List<StatusMessage.Alert> alerts() {
        return alerts;
    }

    /** On a network that has failed a test, all peers are tested, which shows whose link is at fault. */
    void look() {
        Set<PlaneId> suspect =
                losses.keySet().stream().map(link -> link.door.plane()).collect(Collectors.toSet());
        Map<Link, CompletableFuture<Verdict>> tests = new LinkedHashMap<>();
        int index = 0;
        for (var peer : peers.entrySet()) {
            boolean hasTurn = index++ == turn;
            peer.getValue().stream()
                    .filter(door -> hasTurn || suspect.contains(door.plane()))
                    .forEach(door -> tests.put(
                            new Link(peer.getKey(), door),
                            CompletableFuture.supplyAsync(() -> probe.apply(peer.getKey(), door.address()), threads)));
        }
        turn = turn + 1 < peers.size() ? turn + 1 : 0;
        Map<Link, Integer> next = new LinkedHashMap<>();
        tests.forEach((link, test) -> {
            int before = losses.getOrDefault(link, 0);
            if (test.join() == Verdict.LOSES_LARGE_PACKETS) {
                next.put(link, Math.min(before + 1, LOSSES_UNTIL_ALERT));
            } else if (test.join() == Verdict.UNKNOWN && before == LOSSES_UNTIL_ALERT) {
                next.put(link, before);
            }
        });
        losses = next;
        alerts = standing(tests.entrySet().stream()
                .filter(test -> test.getValue().join() == Verdict.WORKS)
                .map(test -> test.getKey().door.plane())
                .collect(Collectors.toSet()));
    }

    /** @param working the networks on which some peer has passed the test */
    private List<StatusMessage.Alert> standing(Set<PlaneId> working) {
        Map<HostId, List<String>> networks = new TreeMap<>();
        losses.forEach((link, count) -> {
            PlaneId plane = link.door.plane();
            long failing = losses.keySet().stream()
                    .filter(other -> other.door.plane().equals(plane))
                    .count();
            // All hosts must name the same one. Two hosts cannot tell whose port it is, and name the first.
            boolean isOwn = !working.contains(plane) && (failing > 1 || self.compareTo(link.peer) < 0);
            if (count == LOSSES_UNTIL_ALERT) {
                networks.computeIfAbsent(isOwn ? self : link.peer, host -> new ArrayList<>())
                        .add(plane + " (MTU " + mtu.apply(plane) + ")");
            }
        });
        List<StatusMessage.Alert> found = new ArrayList<>();
        networks.forEach((host, names) -> found.add(StatusMessage.Alert.of(
                AlertCode.NETWORK_MTU.code(),
                "Large packets between " + host + " and other hosts are lost on "
                        + Phrases.named("network", names.stream().distinct().toList()) + ". Small ones pass.",
                AlertSubject.of(host))));
        return found;
    }
}
