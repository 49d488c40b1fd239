package io.quorumfence.agent.core;

import io.quorumfence.model.AckRequest;
import io.quorumfence.model.Claim;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ShownTerms;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedLives;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One observer's belief: a host is a suspect when BOTH planes are silent for T_suspect, as no change on the observer's
 * own clock, and the observer's own view of each plane is proven alive. Slow is not dead (I5).
 */
final class Suspicion {
    private Suspicion() {}

    static void progress(AgentState s, long nowNs, Out out) {
        if (s.record().isEmpty()) {
            return;
        }
        CellRecord record = s.record().get();
        for (PeerView peer : s.peers.values()) {
            HostId host = peer.host;
            if (isHeard(s, peer, nowNs) && !s.suspectedNs.containsKey(host)) {
                continue; // the common case, decided without the storages
            }
            HostEntry entry = record.hosts().get(host);
            if (hasLaterLife(s, peer, entry)) {
                RecordDesk.readAgain(s, nowNs);
            }
            if (entry == null || entry.gone() || hasSaidSo(record, entry)) {
                clear(s, host, "gone", nowNs, out);
            } else if (!isSilent(s, host, entry.incarnation(), nowNs)) {
                clear(s, host, "seen", nowNs, out);
            } else {
                s.storageless.ask(s, host, nowNs, out);
                if (!s.suspectedNs.containsKey(host) && seesWell(s, host, nowNs) && hasReadSilence(s, entry)) {
                    suspect(s, entry, nowNs, out);
                }
            }
        }
    }

    /** A slow lane reads beats rarely. The time since its last read is no silence of the host. */
    private static boolean hasReadSilence(AgentState s, HostEntry entry) {
        long limitNs = suspectNs(s, entry.host()) - s.timing.beatNs();
        long lanes = s.lanes.values().stream()
                .filter(lane -> lane.slowRoundNs == 0
                        || storageAge(s, entry.host(), entry.incarnation(), lane.beatsReadNs) >= limitNs)
                .count();
        return lanes >= Quorum.majority(s.lanes.size());
    }

    /** Who is shut down is silent for a reason that everybody knows (decision 0202). */
    private static boolean hasSaidSo(CellRecord record, HostEntry entry) {
        return record.standingClaimOn(entry.host(), entry.incarnation())
                .filter(Claim::isOwnWord)
                .isPresent();
    }

    /** Whether a suspect was seen again, and its suspicion not cleared yet. */
    static boolean isAnyOver(AgentState s, long nowNs) {
        CellRecord record = s.record().orElse(null);
        if (record == null) {
            return false;
        }
        for (HostId host : s.suspectedNs.keySet()) {
            HostEntry entry = record.hosts().get(host);
            if (entry == null || entry.gone() || !isSilent(s, host, entry.incarnation(), nowNs)) {
                return true;
            }
        }
        return false;
    }

    /** One that joined and fell silent before anybody heard of the record that shows it. */
    private static boolean hasLaterLife(AgentState s, PeerView peer, @Nullable HostEntry entry) {
        for (Lane lane : s.lanes.values()) {
            Sighting seen = lane.sighting(peer.host);
            if (seen != null
                    && seen.joined().isPresent()
                    && isLater(seen.joined().get().incarnation(), entry)) {
                return true;
            }
        }
        return peer.request != null
                && peer.request.phase() == HostPhase.JOINED
                && isLater(peer.request.incarnation(), entry);
    }

    private static boolean isLater(Incarnation life, @Nullable HostEntry entry) {
        return entry == null || life.isLaterThan(entry.incarnation());
    }

    /** Within the own suspicion time, and no observer's limit is below it. */
    private static boolean isHeard(AgentState s, PeerView peer, long nowNs) {
        return nowNs - peer.lastSignNs() < s.timing.suspectNs();
    }

    private static void suspect(AgentState s, HostEntry entry, long nowNs, Out out) {
        HostId host = entry.host();
        s.suspectedNs.put(host, nowNs);
        out.event(new JournalEvent.HostSuspected(
                host,
                entry.incarnation(),
                storageAge(s, host, entry.incarnation(), nowNs),
                networkAge(s, host, nowNs)));
    }

    /** Only a sign of life clears it: that this observer went blind is none. */
    private static void clear(AgentState s, HostId host, String why, long nowNs, Out out) {
        s.reacting.told.remove(host);
        if (s.suspectedNs.remove(host) != null) {
            s.clearedNs.put(host, nowNs);
            out.event(new JournalEvent.SuspicionCleared(host, why));
        }
    }

    private static boolean isSilent(AgentState s, HostId host, Incarnation life, long nowNs) {
        long silentNs = networkAge(s, host, nowNs);
        if (silentNs < s.timing.suspectNs()) {
            return false; // the limit is never below the own time
        }
        long limit = suspectNs(s, host);
        // A host whose suspicion was cleared has the whole time again: what cleared it may be longer terms in a request
        // that a claim let nobody acknowledge, and then the next moment is silent too.
        return silentNs >= limit
                && storageAge(s, host, life, nowNs) >= limit
                && nowNs - s.clearedNs.getOrDefault(host, Timing.NEVER) >= limit;
    }

    /** Whether this very life gave a sign on either plane not long ago; that it is new to this host is none. */
    static boolean isSeen(AgentState s, HostId host, Incarnation life, long nowNs) {
        PeerView peer = s.peers.get(host);
        long newest = peer == null ? Timing.NEVER : peer.lastSignNs();
        for (Lane lane : s.lanes.values()) {
            Sighting sighting = lane.sighting(host);
            if (sighting != null && sighting.moved()) {
                newest = Math.max(newest, sighting.seenNs(life));
            }
        }
        return !s.suspectedNs.containsKey(host) && nowNs - newest < s.timing.suspectNs();
    }

    /** Whether the view of a majority of lanes is proven alive: only then their silence counts. */
    static boolean seesWell(AgentState s, HostId host, long nowNs) {
        long window = suspectNs(s, host);
        int proven = 0;
        for (Lane lane : s.lanes.values()) {
            proven += isViewProven(s, lane, host, window, nowNs) ? 1 : 0;
        }
        return proven >= Quorum.majority(s.lanes.size());
    }

    /** Rule 16: the longer of the observer's own time and the one the host published, on either plane. */
    static long suspectNs(AgentState s, HostId host) {
        long longest = s.timing.suspectNs();
        for (Lane lane : s.lanes.values()) {
            Sighting sighting = lane.sighting(host);
            if (sighting != null) {
                longest = Math.max(longest, sighting.latest().terms().suspectNs());
            }
        }
        PeerView peer = s.peers.get(host);
        if (peer != null && peer.request != null) {
            longest = Math.max(longest, peer.request.terms().suspectNs());
        }
        return longest;
    }

    /**
     * Time since a request of the host counted as seen on any plane, or was acknowledged (rule 16: a host that restarts
     * echoes nothing yet, and lives); at most as long as its life was watched.
     */
    static long networkAge(AgentState s, HostId host, long nowNs) {
        PeerView peer = s.peers.get(host);
        long seen = peer == null ? Timing.NEVER : peer.lastSignNs();
        return nowNs - Math.max(seen, s.watchedSinceNs(host));
    }

    /** Time since any lane showed a change of this life; a lane that never did says nothing. */
    static long storageAge(AgentState s, HostId host, Incarnation life, long nowNs) {
        long newest = s.watchedSinceNs(host);
        for (Lane lane : s.lanes.values()) {
            Sighting sighting = lane.sighting(host);
            newest = Math.max(newest, sighting == null ? Timing.NEVER : sighting.seenNs(life));
        }
        return nowNs - newest;
    }

    /**
     * A storage's silence counts only while the reader proves that its view is alive: its own write-then-read finished
     * there within the window, and another host is seen advancing there. Where no other host lives that could use it,
     * the own write-then-read has to do (the storage passed the coherence check at its init; H16, decision 0200).
     */
    static boolean isViewProven(AgentState s, Lane lane, HostId suspect, long windowNs, long nowNs) {
        if (!lane.serves(windowNs, nowNs)) {
            return false;
        }
        if (isAnyAdvancing(s, lane, suspect, windowNs, nowNs)) {
            return true;
        }
        for (HostId other : s.peers.keySet()) {
            if (!other.equals(suspect)
                    && isOtherLive(s, other, windowNs, nowNs)
                    && !s.storageless.isWithout(other, lane.id, windowNs, nowNs)) {
                return false;
            }
        }
        return true;
    }

    /** Whether a host that is heard on the network, the suspect apart, is seen advancing on this storage. */
    static boolean isAnyAdvancing(AgentState s, Lane lane, HostId suspect, long windowNs, long nowNs) {
        for (HostId other : s.peers.keySet()) {
            Sighting sighting = lane.sighting(other);
            if (!other.equals(suspect)
                    && sighting != null
                    && nowNs - sighting.joinedSinceNs() <= windowNs + StorageLatency.sightingDelayNs(s)
                    && isOtherLive(s, other, windowNs, nowNs)) {
                return true;
            }
        }
        return false;
    }

    /** Another host counts as live for the view's proof when this host hears it on the network. */
    static boolean isOtherLive(AgentState s, HostId other, long windowNs, long nowNs) {
        boolean present =
                s.record().filter(record -> RecordDesk.isPresent(record, other)).isPresent();
        return present && networkAge(s, other, nowNs) <= windowNs;
    }

    /** Why this host may not act against the suspect now; empty when it may. */
    static Optional<String> unfit(AgentState s, HostId suspect, long nowNs) {
        Optional<String> mute = unfitToWitness(s, suspect, nowNs);
        if (mute.isPresent()) {
            return mute;
        }
        boolean claimed = s.record()
                .orElseThrow()
                .standingClaimOn(s.self(), s.requireLife())
                .isPresent();
        if (claimed || Rounds.isHeld(s)) {
            return Optional.of("claimed itself");
        }
        return seesWell(s, suspect, nowNs)
                ? Optional.empty()
                : Optional.of("its own view of the storages is not proven");
    }

    /**
     * Why this host's word on the suspect does not count; empty when it does. It need not see the storages: that they
     * show nothing of the suspect is for the claimer to know. Nor does it matter who has claimed this host, which may
     * not have heard that the claim is over (decision 0200).
     */
    static Optional<String> unfitToWitness(AgentState s, HostId suspect, long nowNs) {
        if (!s.leaseLives(nowNs) || !s.recordRead) {
            return Optional.of("no live lease of its own");
        }
        CellRecord record = s.record().orElseThrow();
        long window = suspectNs(s, suspect);
        int others = 0;
        int reached = 0;
        for (PeerView peer : s.peers.values()) {
            boolean there = RecordDesk.isPresent(record, peer.host) && !EndedLives.isEnded(record, peer.host);
            if (there && !peer.host.equals(suspect) && !OperatorWord.waives(s, suspect, peer.host)) {
                others++;
                reached += nowNs - peer.lastAckFromNs() <= window ? 1 : 0;
            }
        }
        return 2 * reached >= others
                ? Optional.empty()
                : Optional.of("reaches " + reached + " of " + others + " other hosts");
    }

    /** What this host was shown of the terms of this life; empty when nobody ever saw them. */
    static Optional<ShownTerms> terms(AgentState s, HostId host, Incarnation life) {
        Optional<ShownTerms> found = Optional.empty();
        for (Lane lane : s.lanes.values()) {
            Sighting sighting = lane.sighting(host);
            if (sighting != null) {
                // Whoever began to watch after the latch has seen nothing else of this life.
                Optional<ShownTerms> shown = sighting.joined()
                        .or(() -> Optional.of(sighting.latest()).filter(beat -> beat.phase() == HostPhase.LATCHED))
                        .filter(beat -> beat.incarnation().equals(life))
                        .map(beat -> new ShownTerms(beat.sequence(), beat.terms()));
                found = ShownTerms.of(found, shown);
            }
        }
        PeerView peer = s.peers.get(host);
        if (peer != null
                && peer.lastAcked != null
                && peer.lastAcked.incarnation().equals(life)) {
            AckRequest acked = peer.lastAcked;
            found = ShownTerms.of(found, Optional.of(new ShownTerms(acked.sequence(), acked.terms())));
        }
        return found;
    }
}
