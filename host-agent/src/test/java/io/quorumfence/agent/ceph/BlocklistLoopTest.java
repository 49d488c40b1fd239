package io.quorumfence.agent.ceph;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.ceph.core.BlocklistCommand;
import io.quorumfence.agent.ceph.core.BlocklistCore;
import io.quorumfence.agent.ceph.core.BlocklistInput;
import io.quorumfence.agent.ceph.core.FencingSummary;
import io.quorumfence.model.HostId;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The adapters around the guard's core, on a blocklist in memory. */
class BlocklistLoopTest {
    private static final HostId H1 = new HostId("h1");
    private static final InetAddress V4 = new InetSocketAddress("192.0.2.1", 0).getAddress();
    private static final InetAddress V6 = new InetSocketAddress("2001:db8::1", 0).getAddress();
    private static final long SECOND_NS = 1_000_000_000L;

    private final InMemory ceph = new InMemory();
    private final BlocklistCalls calls = new BlocklistCalls(ceph, Map.of(H1, List.of(V4, V6)), () -> 0);

    private static final class InMemory implements Blocklist {
        final Map<InetAddress, Entry> entries = new ConcurrentHashMap<>();
        final CompletableFuture<Boolean> answers = new CompletableFuture<>();

        @Override
        public Map<InetAddress, Entry> list(Duration limit) throws IOException {
            if (!answers.join()) {
                throw new IOException("no monitor answers");
            }
            return Map.copyOf(entries);
        }

        @Override
        public void add(InetAddress address, Duration limit) {
            entries.putIfAbsent(address, Entry.LASTING);
        }

        @Override
        public void remove(InetAddress address, Duration limit) {
            entries.remove(address);
        }
    }

    @Test
    @Timeout(20)
    void takesARequestWhileACallHangsAndPassesItAfterwards() {
        CompletableFuture<Observation> core = new CompletableFuture<>();
        BlocklistLoop loop = new BlocklistLoop(
                new BlocklistCore(
                        H1, calls.hosts(), Duration.ofSeconds(10), new BlocklistCore.Options(false, false), 0),
                calls,
                query -> new BlocklistInput.Surveyed(Optional.empty()),
                () -> new FencingSummary(
                        Optional.empty(), 1, false, 0, new FencingSummary.Suspects(Set.of(), Map.of())),
                () -> 0,
                new BlocklistLoop.Outlets(core::complete, reply -> {}, alert -> {}));
        Observation start = new RequestObservation.StartAsked(new ReplyId(1), new VmId(new UUID(1, 1)), false, 0, 0);
        loop.take(new BlocklistInput.Ticked());
        loop.take(new BlocklistInput.Asked(start));
        assertThat(core).isNotDone();
        ceph.answers.complete(true);
        assertThat(core.join()).isEqualTo(start);
    }

    @Test
    void addsListsAndRemovesTheConfiguredAddresses() {
        ceph.answers.complete(true);
        ceph.entries.put(V4, Blocklist.Entry.EXPIRING);
        String v6 = calls.hosts().getOrDefault(H1, List.of()).get(1);
        assertThat(calls.run(new BlocklistCommand.Add(H1, v6, SECOND_NS))).isEqualTo(new BlocklistInput.Added());
        assertThat(calls.run(new BlocklistCommand.ListEntries(SECOND_NS)))
                .isEqualTo(new BlocklistInput.Listed(Set.of(v6), Set.of("192.0.2.1")));
        assertThat(calls.run(new BlocklistCommand.Remove(H1, v6, SECOND_NS))).isEqualTo(new BlocklistInput.Removed());
        assertThat(ceph.entries).containsOnlyKeys(V4);
    }

    @Test
    void beginsNoCallAfterItsDeadline() {
        assertThat(calls.run(new BlocklistCommand.Add(H1, "192.0.2.1", 0))).isInstanceOf(BlocklistInput.Failed.class);
        assertThat(ceph.entries).isEmpty();
    }

    @Test
    void reportsWhyACallFailed() {
        ceph.answers.complete(false);
        assertThat(calls.run(new BlocklistCommand.ListEntries(SECOND_NS)))
                .isEqualTo(new BlocklistInput.Failed("no monitor answers"));
    }

    @Test
    void tellsOrphanedSocketsWithUnsentDataFromOthers() {
        String line = "   7: 010200C0:D2F4 FA0200C0:1A90 04 %s:00000000 01:00000014 00000003     0        0 %s 2 0";
        assertThat(BlocklistCalls.isSendingOrphan(line.formatted("00001001", "0")))
                .isTrue();
        assertThat(BlocklistCalls.isSendingOrphan(line.formatted("00000001", "0")))
                .isFalse();
        assertThat(BlocklistCalls.isSendingOrphan(line.formatted("00001001", "4711")))
                .isFalse();
    }
}
