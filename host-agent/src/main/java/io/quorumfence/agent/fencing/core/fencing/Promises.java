package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.agent.fencing.core.storage.Sighting;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedIncarnations;
import io.quorumfence.record.GoneSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Collects the peers' promises not to acknowledge the suspect, and tells whether they keep it from renewing. */
final class Promises {
    private static final long AGAIN_NS = 400 * Timing.MILLI;

    private final FencingContext s;
    private final FenceWork work;
    private final Witnesses witnesses;
    private final Map<HostId, HeldPromise> held = new HashMap<>();
    private final Map<HostId, Long> askedNs = new HashMap<>();

    Promises(FencingContext s, FenceWork work, Witnesses witnesses) {
        this.s = s;
        this.work = work;
        this.witnesses = witnesses;
    }

    /** Asks the peers that have not promised. Even a late promise may complete the blocking set of an epoch. */
    void ask(long nowNs, Out out) {
        CellRecord record = s.record().orElseThrow();
        for (HostId peer : s.peers.hosts()) {
            boolean other = !peer.equals(work.suspect) && !record.gone().contains(peer);
            boolean due = nowNs - askedNs.getOrDefault(peer, Timing.NEVER) >= AGAIN_NS;
            if (other && due && !held.containsKey(peer)) {
                record.claim(work.requireToken()).ifPresent(claim -> {
                    askedNs.put(peer, nowNs);
                    if (!StandInVotes.ask(s, work, peer, nowNs, out)) {
                        out.command(new PeerCommand.AskPromise(
                                peer, work.id, claim, work.claimVersion, unseen(record, peer, nowNs)));
                    }
                });
            }
        }
    }

    /** The next {@link #ask} does not wait for earlier questions. */
    void forgetQuestions() {
        askedNs.clear();
    }

    /** A peer on silent or slow storages cannot read the claim in time, so it gets the record (decision 0200). */
    private Optional<CellRecord> unseen(CellRecord record, HostId peer, long nowNs) {
        return record.host(peer)
                .filter(entry -> s.detector.storageAge(peer, entry.incarnation(), nowNs) >= s.detector.suspectNs(peer)
                        || s.workers.slowRoundNs() > 0)
                .map(silent -> record);
    }

    void add(PeerObservation.PromiseGiven given, long nowNs, Out out) {
        long age = given.answer().ageNs();
        held.put(
                given.peer(),
                new HeldPromise(
                        nowNs - age, given.answer().terms(), given.answer().epoch()));
        out.event(new JournalEvent.PromiseReceived(work.requireToken(), given.peer(), age));
    }

    Map<HostId, HeldPromise> byPeer() {
        return Collections.unmodifiableMap(held);
    }

    /** Hosts that have ended count as promised, but half of the living ones must agree too (I5). */
    boolean isAgreed() {
        Set<HostId> agreed = new HashSet<>(held.keySet());
        agreed.add(s.self());
        agreed.remove(work.suspect);
        return Quorum.blocks(witnesses.of(work.suspect), agreed, work.suspect);
    }

    /**
     * Decision 0003: the suspect may count with the gone set of any epoch from the newest it is known to have had up to
     * the one in force, so the promised hosts must block under each of them.
     */
    boolean isBlocked() {
        return isEpochKept() && isBlockedBy(promisedOrEnded(s.record().orElseThrow()));
    }

    /** Whether the record still has the newest epoch that the suspect is known to have had. */
    boolean isEpochKept() {
        return newestEpoch() >= s.record().orElseThrow().goneHistory().get(0).epoch();
    }

    /** Whether these hosts block under every epoch that the suspect may use and the record still knows. */
    boolean isBlockedBy(Set<HostId> promised) {
        return blocks(promised, newestEpoch(), true);
    }

    /**
     * The same as {@link #isBlocked}, but only under the epochs that the record still knows and in which the suspect
     * did not count alone. That is enough for SSH and power, which prove what they find, but not for the time proof.
     *
     * @param knownDead an operator says that the suspect is dead, so the epoch in force is enough
     */
    boolean mayBeBlocked(boolean knownDead) {
        CellRecord record = s.record().orElseThrow();
        Set<HostId> promised = promisedOrEnded(record);
        s.context.hosts().stream()
                .filter(other -> witnesses.isWaived(work.suspect, other))
                .forEach(promised::add);
        // Hosts that failed together may have renewed each other under an earlier epoch.
        return blocks(promised, knownDead ? record.epoch() : newestEpoch(), false);
    }

    private Set<HostId> promisedOrEnded(CellRecord record) {
        Set<HostId> promised = new HashSet<>(held.keySet());
        promised.add(s.self());
        promised.addAll(record.gone());
        promised.addAll(EndedIncarnations.of(record));
        return promised;
    }

    private boolean blocks(Set<HostId> promised, long epoch, boolean strict) {
        CellRecord record = s.record().orElseThrow();
        return record.goneHistory().stream()
                .filter(set -> set.epoch() >= epoch)
                .map(GoneSet::gone)
                .map(record::countedWithout)
                .filter(counted -> !counted.isEmpty()) // the last one left when the others were gone: nobody renewed
                .filter(counted -> strict || !counted.equals(Set.of(work.suspect)))
                .allMatch(counted -> Quorum.blocks(counted, promised, work.suspect));
    }

    /** The newest epoch that the suspect is known to have had. */
    private long newestEpoch() {
        long newest = 0;
        for (WorkerState worker : s.workers.all()) {
            Sighting sighting = worker.sighting(work.suspect);
            if (sighting != null && sighting.latest().incarnation().equals(work.incarnation)) {
                newest = Math.max(newest, sighting.latest().epoch());
            }
        }
        PeerView peer = s.peers.get(work.suspect);
        if (peer != null
                && peer.lastAcked() != null
                && peer.lastAcked().incarnation().equals(work.incarnation)) {
            newest = Math.max(newest, peer.lastAcked().epoch());
        }
        for (HeldPromise promise : held.values()) {
            newest = Math.max(newest, promise.epoch());
        }
        return newest;
    }
}
