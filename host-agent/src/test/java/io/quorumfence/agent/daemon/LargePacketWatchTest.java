package io.quorumfence.agent.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.peer.PathProbe.Verdict;
import io.quorumfence.agent.peer.PeerSettings.Door;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PlaneId;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Hosts on the networks a and b. An address is the network's name and the host's. */
class LargePacketWatchTest {
    private static final String OF_H2 =
            "Large packets between h2 and other hosts are lost on network b (MTU 9000). Small ones pass.";

    private final Map<String, Verdict> verdicts = new ConcurrentHashMap<>();
    private final AtomicInteger tests = new AtomicInteger();

    private LargePacketWatch watch(String self, String... peers) {
        return new LargePacketWatch(
                new HostId(self),
                Stream.of(peers)
                        .collect(Collectors.toMap(
                                HostId::new,
                                peer -> List.of(
                                        new Door(new PlaneId("a"), "a" + peer),
                                        new Door(new PlaneId("b"), "b" + peer)))),
                (peer, address) -> {
                    tests.incrementAndGet();
                    return verdicts.getOrDefault(address, Verdict.WORKS);
                },
                plane -> "9000");
    }

    private static List<String> after(int looks, LargePacketWatch watch) {
        for (int i = 0; i < looks; i++) {
            watch.look();
        }
        return watch.alerts().stream().map(StatusMessage.Alert::text).toList();
    }

    @Test
    void everyHostNamesTheOneWhosePortIsAtFault() {
        verdicts.put("bh2", Verdict.LOSES_LARGE_PACKETS);
        assertThat(after(4, watch("h1", "h2", "h3"))).containsExactly(OF_H2);
        assertThat(after(4, watch("h3", "h1", "h2"))).containsExactly(OF_H2);

        verdicts.putAll(Map.of("bh1", Verdict.LOSES_LARGE_PACKETS, "bh3", Verdict.LOSES_LARGE_PACKETS));
        assertThat(after(3, watch("h2", "h1", "h3"))).containsExactly(OF_H2);
    }

    @Test
    void twoHostsNameTheSameOne() {
        verdicts.putAll(Map.of("bh2", Verdict.LOSES_LARGE_PACKETS, "bh3", Verdict.LOSES_LARGE_PACKETS));
        assertThat(after(3, watch("h2", "h3"))).containsExactly(OF_H2);
        assertThat(after(3, watch("h3", "h2"))).containsExactly(OF_H2);
    }

    @Test
    void aBusyPeerNeitherRaisesTheAlertNorEndsIt() {
        LargePacketWatch watch = watch("h3", "h2");
        for (int i = 0; i < 3; i++) {
            verdicts.put("bh2", Verdict.LOSES_LARGE_PACKETS);
            assertThat(after(2, watch)).isEmpty();
            verdicts.put("bh2", Verdict.UNKNOWN);
            assertThat(after(1, watch)).isEmpty();
        }
        verdicts.put("bh2", Verdict.LOSES_LARGE_PACKETS);
        assertThat(after(3, watch)).hasSize(1);
        verdicts.put("bh2", Verdict.UNKNOWN);
        assertThat(after(5, watch)).hasSize(1);
        verdicts.clear();
        assertThat(after(1, watch)).isEmpty();
    }

    @Test
    void aSoundCellCostsOneTestOfEachNetworkALook() {
        assertThat(after(10, watch("h1", "h2", "h3", "h4", "h5"))).isEmpty();
        assertThat(tests).hasValue(20);
    }
}
