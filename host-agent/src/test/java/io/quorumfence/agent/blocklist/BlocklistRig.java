package io.quorumfence.agent.blocklist;

import io.quorumfence.model.CellId;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.Rung;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.GoneSet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The guard of host h1 in virtual time, between a blocklist in memory and a scripted agent. */
final class BlocklistRig implements Blocklist, LocalHost {
    static final HostId H1 = new HostId("h1");
    static final HostId H2 = new HostId("h2");
    static final InetAddress OWN = address("192.0.2.1");
    static final InetAddress PEER = address("192.0.2.2");
    static final InetAddress PEER_SECOND = address("2001:db8::2");

    final Map<InetAddress, Entry> entries = new HashMap<>();
    final List<DeliverAlert> alerts = new ArrayList<>();
    final BlocklistWatch watch;
    CellRecord known = record(1);
    /** What a read of the record finds, if that is newer. */
    @Nullable
    CellRecord decided;

    Duration readTime = Duration.ZERO;
    long joined = 1;
    boolean between;
    boolean renews = true;
    boolean orphanSends;
    boolean addFails;
    boolean listFails;
    int listings;
    private long nowNs;

    BlocklistRig() {
        Map<HostId, List<InetAddress>> hosts = Map.of(H1, List.of(OWN), H2, List.of(PEER, PEER_SECOND));
        BlocklistCheck check = new BlocklistCheck(H1, hosts, Duration.ofSeconds(10), this, this);
        watch = new BlocklistWatch(H1, check, this, alerts::add);
    }

    static InetAddress address(String literal) {
        return new InetSocketAddress(literal, 0).getAddress();
    }

    static Incarnation incarnation(long counter) {
        return new Incarnation(counter, new UUID(0, counter));
    }

    /** A proven claim on the first incarnation of the suspect. */
    static Claim proven(long token, HostId suspect, HostId claimer) {
        Proof proof = new Proof(Rung.TIME, ProofLevel.VMS_GONE, "");
        return new Claim(
                new FenceToken(token),
                suspect,
                incarnation(1),
                claimer,
                incarnation(1),
                ClaimStage.PROVEN,
                Optional.of(proof));
    }

    static CellRecord record(long incarnationOfH2, Claim... claims) {
        return record(incarnationOfH2, Set.of(), claims);
    }

    static CellRecord record(long incarnationOfH2, Set<HostId> retired, Claim... claims) {
        return new CellRecord(
                new CellId("cell"),
                2,
                1,
                List.of(H1, H2),
                List.of(new StorageId("s1")),
                List.of(new GoneSet(1, Set.of())),
                Map.of(
                        H1, new HostEntry(H1, incarnation(1), false),
                        H2, new HostEntry(H2, incarnation(incarnationOfH2), false)),
                List.of(claims),
                List.of(),
                claims.length + 1,
                List.of(),
                retired);
    }

    void fenceH2() {
        known = record(1, proven(1, H2, H1));
    }

    void run(long seconds) {
        long endNs = nowNs + Duration.ofSeconds(seconds).toNanos();
        while (nowNs < endNs) {
            watch.tick();
            sleep(Duration.ofMillis(100));
        }
    }

    /** The code with which a start would be refused; empty if it may go on. */
    String refusal() {
        return watch.ofStart().map(BlocklistRules.Refusal::code).orElse("");
    }

    @Override
    public Map<InetAddress, Entry> list(Duration limit) throws IOException {
        listings++;
        if (listFails) {
            throw new IOException("no monitor answers");
        }
        return Map.copyOf(entries);
    }

    @Override
    public void add(InetAddress address, Duration limit) throws IOException {
        if (addFails && address.equals(PEER_SECOND)) {
            throw new IOException("access denied");
        }
        entries.putIfAbsent(address, Entry.LASTING);
    }

    @Override
    public void remove(InetAddress address, Duration limit) {
        entries.remove(address);
    }

    @Override
    public State state() {
        return new State(Optional.of(known), joined, between, renews && joined != 0 ? nowNs : -1);
    }

    @Override
    public long nowNs() {
        return nowNs;
    }

    @Override
    public void sleep(Duration time) {
        nowNs += time.toNanos();
    }

    @Override
    public CellRecord readRecord(Duration limit) {
        sleep(readTime);
        known = decided == null ? known : decided;
        return known;
    }

    @Override
    public boolean sendsForEndedProcesses() {
        return orphanSends;
    }
}
