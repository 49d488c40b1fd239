package io.quorumfence.agent.ceph.core;

import io.quorumfence.model.CellId;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.GoneSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The guard of host h1 in virtual time, between a blocklist in memory and a scripted agent. */
final class BlocklistRig {
    static final HostId H1 = new HostId("h1");
    static final HostId H2 = new HostId("h2");
    static final String OWN = "192.0.2.1";
    static final String PEER = "192.0.2.2";
    static final String PEER_SECOND = "2001:db8::2";

    final Map<String, Entry> entries = new HashMap<>();
    final List<DeliverAlert> alerts = new ArrayList<>();
    /** Requests that reached the agent's core. */
    final List<Observation> core = new ArrayList<>();

    final List<ReplyCommand> callers = new ArrayList<>();
    final BlocklistCore guard = new BlocklistCore(
            H1,
            Map.of(H1, List.of(OWN), H2, List.of(PEER, PEER_SECOND)),
            Duration.ofSeconds(10),
            new BlocklistCore.Options(false, false),
            0);
    CellRecord known = record(1);
    /** What a read of the record finds, if that is newer. */
    @Nullable
    CellRecord decided;

    Duration readTime = Duration.ZERO;
    long joined = 1;
    boolean answersReads = true;
    boolean between;
    boolean renews = true;
    boolean orphanSends;
    boolean addFails;
    boolean listFails;
    int listings;
    private long nowNs;

    enum Entry {
        LASTING,
        EXPIRING
    }

    static Incarnation incarnation(long counter) {
        return new Incarnation(counter, new UUID(0, counter));
    }

    /** A proven claim on the first incarnation of the suspect. */
    static Claim proven(long token, HostId suspect, HostId claimer) {
        Proof proof = new Proof(FencingMethod.TIME, ProofLevel.VMS_GONE, "");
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
            tick();
            nowNs += BlocklistCore.TICK.toNanos();
        }
    }

    void tick() {
        take(new BlocklistInput.Ticked());
    }

    /** The code with which a start would be refused; empty if it may go on. */
    String refusal() {
        return guard.watch.ofStart(view()).map(BlocklistRules.Refusal::code).orElse("");
    }

    String whyNoPermit() {
        return guard.watch.ofPermit(view()).orElseThrow().detail();
    }

    private FencingSummary view() {
        return new FencingSummary(
                Optional.of(known),
                joined,
                between,
                renews && joined != 0 ? nowNs : -1,
                new FencingSummary.Suspects(Set.of(), Map.of()));
    }

    void take(BlocklistInput input) {
        guard.step(input, view(), nowNs).forEach(this::carryOut);
    }

    private void carryOut(BlocklistCommand command) {
        if (command instanceof BlocklistCommand.AskCore ask) {
            askCore(ask.request());
        } else if (command instanceof BlocklistCommand.PassReply pass) {
            callers.add(pass.reply());
        } else if (command instanceof BlocklistCommand.Refuse refuse) {
            callers.add(refuse.refusal());
        } else if (command instanceof BlocklistCommand.Alert alert) {
            alerts.add(alert.alert());
        } else {
            take(call(command));
        }
    }

    private void askCore(Observation request) {
        if (!(request instanceof RequestObservation.RecordAsked read) || !answersReads) {
            core.add(request);
            return;
        }
        nowNs += readTime.toNanos();
        known = decided == null ? known : decided;
        take(new BlocklistInput.Replied(new ReplyCommand.ReplyRecord(read.reply(), known.version())));
    }

    private BlocklistInput.Result call(BlocklistCommand command) {
        if (command instanceof BlocklistCommand.Add add) {
            if (addFails && add.address().equals(PEER_SECOND)) {
                return new BlocklistInput.Failed("access denied");
            }
            entries.putIfAbsent(add.address(), Entry.LASTING);
            return new BlocklistInput.Added();
        } else if (command instanceof BlocklistCommand.Remove remove) {
            entries.remove(remove.address());
            return new BlocklistInput.Removed();
        } else if (command instanceof BlocklistCommand.ReadSockets) {
            return new BlocklistInput.SocketsRead(orphanSends);
        }
        listings++;
        return listFails
                ? new BlocklistInput.Failed("no monitor answers")
                : new BlocklistInput.Listed(listedAs(Entry.LASTING), listedAs(Entry.EXPIRING));
    }

    private Set<String> listedAs(Entry kind) {
        return entries.keySet().stream().filter(it -> entries.get(it) == kind).collect(Collectors.toSet());
    }
}
