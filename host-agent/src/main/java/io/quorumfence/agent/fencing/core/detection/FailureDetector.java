package io.quorumfence.agent.fencing.core.detection;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.NetworkView;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.agent.fencing.core.replica.RecordClient;
import io.quorumfence.agent.fencing.core.replica.RecordView;
import io.quorumfence.agent.fencing.core.storage.Sighting;
import io.quorumfence.agent.fencing.core.storage.StorageView;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ShownTerms;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which hosts this one suspects. A suspect has shown no change on the storages and on the networks for the
 * suspicion time, by this host's clock, while both provably work for this host. A host that is only slow must not be
 * fenced (I5).
 */
public final class FailureDetector implements DetectorView {
    private final Timing timing;
    private final AgentContext context;
    private final StorageView workers;
    private final NetworkView peers;
    private final RecordClient replica;

    private final StoragelessPeers storageless = new StoragelessPeers();

    private final Map<HostId, Long> suspectedNs = new LinkedHashMap<>();
    /** When a suspicion of a host was last cleared. */
    private final Map<HostId, Long> clearedNs = new HashMap<>();

    public FailureDetector(AgentContext context, StorageView workers, NetworkView peers, RecordClient replica) {
        timing = context.timing();
        this.context = context;
        this.workers = workers;
        this.peers = peers;
        this.replica = replica;
    }

    public void progress(long nowNs, Out out) {
        if (replica.known().isEmpty()) {
            return;
        }
        CellRecord record = replica.known().get();
        for (PeerView peer : peers.all()) {
            HostId host = peer.host();
            if (isHeard(peer, nowNs) && !suspectedNs.containsKey(host)) {
                continue; // the common case, decided without the storages
            }
            HostEntry entry = record.hosts().get(host);
            if (hasLaterIncarnation(peer, entry)) {
                replica.readAgain(nowNs);
            }
            if (entry == null || entry.gone() || hasSaidSo(record, entry)) {
                clear(host, "gone", nowNs, out);
            } else if (!isSilent(host, entry.incarnation(), nowNs)) {
                clear(host, "seen", nowNs, out);
            } else {
                askStorageless(host, nowNs, out);
                if (!suspectedNs.containsKey(host) && seesWell(host, nowNs) && hasReadSilence(entry)) {
                    suspect(entry, nowNs, out);
                }
            }
        }
    }

    /** A slow worker reads beats rarely. The time since its last read is no silence of the host. */
    private boolean hasReadSilence(HostEntry entry) {
        long limitNs = suspectNs(entry.host()) - timing.beatNs();
        long silent = workers.all().stream()
                .filter(worker -> worker.slowRoundNs() == 0
                        || storageAge(entry.host(), entry.incarnation(), worker.beatsReadNs()) >= limitNs)
                .count();
        return silent >= Quorum.majority(workers.size()) || isBeatOverdue(entry.host(), entry.incarnation());
    }

    @Override
    public boolean isBeatOverdue(HostId host, Incarnation incarnation) {
        long begunNs = replica.watchedSinceNs(host);
        for (WorkerState worker : workers.all()) {
            Sighting sighting = worker.sighting(host);
            begunNs = Math.max(begunNs, sighting == null ? Timing.NEVER : sighting.renewedBeforeNs(incarnation));
        }
        long limitNs = suspectNs(host);
        int silent = 0;
        for (WorkerState worker : workers.all()) {
            long landingNs = Math.max(0, worker.slowRoundNs() - timing.beatNs());
            boolean overdue = worker.slowRoundNs() > 0 && worker.beatsReadNs() - begunNs >= limitNs + landingNs;
            // A beat that has hung for long is still a sign of life when it arrives.
            silent += overdue && storageAge(host, incarnation, worker.beatsReadNs()) >= limitNs / 2 ? 1 : 0;
        }
        return silent >= Quorum.majority(workers.size());
    }

    /** Who is shut down is silent for a reason that everybody knows (decision 0202). */
    private static boolean hasSaidSo(CellRecord record, HostEntry entry) {
        return record.standingClaimOn(entry.host(), entry.incarnation())
                .filter(Claim::isOwnWord)
                .isPresent();
    }

    /** Whether a suspect was seen again, and its suspicion not cleared yet. */
    public boolean isAnyOver(long nowNs) {
        CellRecord record = replica.known().orElse(null);
        if (record == null) {
            return false;
        }
        for (HostId host : suspectedNs.keySet()) {
            HostEntry entry = record.hosts().get(host);
            if (entry == null || entry.gone() || !isSilent(host, entry.incarnation(), nowNs)) {
                return true;
            }
        }
        return false;
    }

    /** One that joined and fell silent before anybody heard of the record that shows it. */
    private boolean hasLaterIncarnation(PeerView peer, @Nullable HostEntry entry) {
        for (WorkerState worker : workers.all()) {
            Sighting seen = worker.sighting(peer.host());
            if (seen != null
                    && seen.joined().isPresent()
                    && isLater(seen.joined().get().incarnation(), entry)) {
                return true;
            }
        }
        return peer.request() != null
                && peer.request().phase() == HostPhase.JOINED
                && isLater(peer.request().incarnation(), entry);
    }

    private static boolean isLater(Incarnation incarnation, @Nullable HostEntry entry) {
        return entry == null || incarnation.isLaterThan(entry.incarnation());
    }

    /** Within the own suspicion time, and no observer's limit is below it. */
    private boolean isHeard(PeerView peer, long nowNs) {
        return nowNs - peer.lastSignNs() < timing.suspectNs();
    }

    void suspect(HostEntry entry, long nowNs, Out out) {
        HostId host = entry.host();
        suspectedNs.put(host, nowNs);
        out.event(new JournalEvent.HostSuspected(
                host, entry.incarnation(), storageAge(host, entry.incarnation(), nowNs), networkAge(host, nowNs)));
    }

    /** Only a sign of life clears it: that this observer went blind is none. */
    private void clear(HostId host, String why, long nowNs, Out out) {

        if (suspectedNs.remove(host) != null) {
            clearedNs.put(host, nowNs);
            out.event(new JournalEvent.SuspicionCleared(host, why));
        }
    }

    private boolean isSilent(HostId host, Incarnation incarnation, long nowNs) {
        long silentNs = networkAge(host, nowNs);
        if (silentNs < timing.suspectNs()) {
            return false; // the limit is never below the own time
        }
        long limit = suspectNs(host);
        // A host whose suspicion was cleared has the whole time again: what cleared it may be longer terms in a request
        // that a claim let nobody acknowledge, and then the next moment is silent too.
        return silentNs >= limit
                && (storageAge(host, incarnation, nowNs) >= limit || isBeatOverdue(host, incarnation))
                && nowNs - clearedNs.getOrDefault(host, Timing.NEVER) >= limit;
    }

    @Override
    public boolean isSeen(HostId host, Incarnation incarnation, long nowNs) {
        PeerView peer = peers.get(host);
        long newest = peer == null ? Timing.NEVER : peer.lastSignNs();
        for (WorkerState worker : workers.all()) {
            Sighting sighting = worker.sighting(host);
            if (sighting != null && sighting.moved()) {
                newest = Math.max(newest, sighting.seenNs(incarnation));
            }
        }
        return !suspectedNs.containsKey(host) && nowNs - newest < timing.suspectNs();
    }

    @Override
    public boolean seesWell(HostId host, long nowNs) {
        long window = suspectNs(host);
        int proven = 0;
        for (WorkerState worker : workers.all()) {
            proven += isViewProven(worker, host, window, nowNs) ? 1 : 0;
        }
        return proven >= Quorum.majority(workers.size());
    }

    @Override
    public long suspectNs(HostId host) {
        long longest = timing.suspectNs();
        for (WorkerState worker : workers.all()) {
            Sighting sighting = worker.sighting(host);
            if (sighting != null) {
                longest = Math.max(longest, sighting.latest().terms().suspectNs());
            }
        }
        PeerView peer = peers.get(host);
        if (peer != null && peer.request() != null) {
            longest = Math.max(longest, peer.request().terms().suspectNs());
        }
        return longest;
    }

    @Override
    public long networkAge(HostId host, long nowNs) {
        PeerView peer = peers.get(host);
        long seen = peer == null ? Timing.NEVER : peer.lastSignNs();
        return nowNs - Math.max(seen, replica.watchedSinceNs(host));
    }

    @Override
    public long storageAge(HostId host, Incarnation incarnation, long nowNs) {
        long newest = replica.watchedSinceNs(host);
        for (WorkerState worker : workers.all()) {
            Sighting sighting = worker.sighting(host);
            newest = Math.max(newest, sighting == null ? Timing.NEVER : sighting.seenNs(incarnation));
        }
        return nowNs - newest;
    }

    /**
     * A storage's silence counts only while the reader proves that its view is alive: its own write-then-read finished
     * there within the window, and another host is seen advancing there. Where no other host lives that could use it,
     * the own write-then-read has to do (the storage passed the coherence check at its init; H16, decision 0200).
     */
    private boolean isViewProven(WorkerState worker, HostId suspect, long windowNs, long nowNs) {
        if (!worker.serves(windowNs, nowNs)) {
            return false;
        }
        if (isAnyAdvancing(worker, suspect, windowNs, nowNs)) {
            return true;
        }
        for (HostId other : peers.hosts()) {
            if (!other.equals(suspect)
                    && isOtherLive(other, windowNs, nowNs)
                    && !hasNoAgent(other)
                    && !storageless.isWithout(other, worker.id(), windowNs, nowNs)) {
                return false;
            }
        }
        return true;
    }

    /** Whether a host that is heard on the network, the suspect apart, is seen advancing on this storage. */
    private boolean isAnyAdvancing(WorkerState worker, HostId suspect, long windowNs, long nowNs) {
        for (HostId other : peers.hosts()) {
            Sighting sighting = worker.sighting(other);
            if (!other.equals(suspect)
                    && sighting != null
                    && nowNs - sighting.joinedSinceNs() <= windowNs + sightingDelayNs(other)
                    && isOtherLive(other, windowNs, nowNs)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Extra time for the host's next beat to be seen here. A host whose own path is slow publishes a suspicion time of
     * at least two rounds (rule 16), and its beats may be six rounds apart while it follows the record.
     */
    private long sightingDelayNs(HostId host) {
        long publishedNs = suspectNs(host);
        return Math.max(workers.sightingDelayNs(), publishedNs > timing.suspectNs() ? 3 * publishedNs : 0);
    }

    /** Another host counts as live for the view's proof when this host hears it on the network. */
    private boolean isOtherLive(HostId other, long windowNs, long nowNs) {
        boolean present = replica.known()
                .filter(record -> RecordView.isPresent(record, other))
                .isPresent();
        return present && networkAge(other, nowNs) <= windowNs;
    }

    @Override
    public Optional<ShownTerms> terms(HostId host, Incarnation incarnation) {
        Optional<ShownTerms> found = Optional.empty();
        for (WorkerState worker : workers.all()) {
            Sighting sighting = worker.sighting(host);
            if (sighting != null) {
                // Whoever began to watch after the lease expiry has seen nothing else of this incarnation.
                Optional<ShownTerms> shown = sighting.joined()
                        .or(() -> Optional.of(sighting.latest()).filter(beat -> beat.phase() == HostPhase.LATCHED))
                        .filter(beat -> beat.incarnation().equals(incarnation))
                        .map(beat -> new ShownTerms(beat.sequence(), beat.terms()));
                found = ShownTerms.of(found, shown);
            }
        }
        PeerView peer = peers.get(host);
        if (peer != null
                && peer.lastAcked() != null
                && peer.lastAcked().incarnation().equals(incarnation)) {
            AckRequest acked = peer.lastAcked();
            found = ShownTerms.of(found, Optional.of(new ShownTerms(acked.sequence(), acked.terms())));
        }
        return found;
    }

    @Override
    public boolean isSuspected(HostId host) {
        return suspectedNs.containsKey(host);
    }

    @Override
    public boolean isNearlySuspected(HostId host, long nowNs) {
        long limitNs = suspectNs(host) / 2;
        return !isSuspected(host)
                && networkAge(host, nowNs) >= limitNs
                && replica.known()
                        .flatMap(record -> record.host(host).filter(entry -> !record.isOver(entry)))
                        .filter(entry -> storageAge(host, entry.incarnation(), nowNs) >= limitNs)
                        .isPresent()
                && seesWell(host, nowNs);
    }

    @Override
    public Set<HostId> suspects() {
        return suspectedNs.isEmpty() ? Set.of() : Collections.unmodifiableSet(suspectedNs.keySet());
    }

    @Override
    public @Nullable Long suspectedSinceNs(HostId host) {
        return suspectedNs.get(host);
    }

    @Override
    public boolean hasNoAgent(HostId host) {
        PeerView peer = peers.get(host);
        AckRequest request = peer == null ? null : peer.request();
        // An agent that has returned may be cut off from this host, but not from the storages.
        return peer != null
                && request != null
                && request.standIn()
                && storageAge(host, request.incarnation(), peer.lastSignNs() + timing.suspectNs()) >= 0;
    }

    /** Alerts about each host whose stand-in is heard, and whose agent has been away for longer than a restart. */
    public void addAlerts(long nowNs, List<StandingAlert> alerts) {
        List<AckRequest> away = peers.all().stream()
                .filter(peer -> peer.isStandIn() && isHeard(peer, nowNs))
                .filter(peer -> nowNs - peer.agentHeardNs() > timing.selfNs())
                .flatMap(peer -> Stream.ofNullable(peer.request()))
                .toList();
        replica.known().ifPresent(record -> away.forEach(heard -> alerts.add(AbsentAgents.alert(heard, record, away))));
    }

    public void storageSaid(PeerObservation.StorageSaid said) {
        storageless.said(said);
    }

    /** Once a beat, asks the hosts that are heard and not seen on a storage where nobody advances. */
    private void askStorageless(HostId silent, long nowNs, Out out) {
        if (!storageless.beginRound(context, nowNs)) {
            return;
        }
        long windowNs = suspectNs(silent);
        for (WorkerState worker : workers.all()) {
            if (worker.serves(windowNs, nowNs) && !isAnyAdvancing(worker, silent, windowNs, nowNs)) {
                long question = storageless.nextQuestion(context);
                for (HostId peer : peers.hosts()) {
                    if (!peer.equals(silent) && isOtherLive(peer, windowNs, nowNs)) {
                        out.command(new PeerCommand.AskStorage(peer, question, worker.id()));
                    }
                }
            }
        }
    }
}
