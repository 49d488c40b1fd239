package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.network.PeerView;
import io.quorumfence.agent.core.replica.FirstSeen;
import io.quorumfence.agent.core.storage.Lane;
import io.quorumfence.agent.core.storage.Sighting;
import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.ShownTerms;
import io.quorumfence.model.Terms;
import io.quorumfence.model.message.Markers;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedLives;
import io.quorumfence.record.GoneSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rung of last resort: silence is a proof only when the host had promised an end that its watchdog enforces, and
 * only T_takeover after the last moment at which anybody could have renewed it.
 */
final class TimeProof {
    private static final String UNARMED = Markers.UNARMED + " its watchdog was not armed at its last heartbeat";

    /**
     * What the rung says now.
     *
     * @param possible whether waiting can prove anything
     * @param opensNs when it does, on this host's clock; meaningful only if possible
     * @param reason why not, or what is waited for
     */
    record Judgement(boolean possible, long opensNs, String reason, Optional<Terms> terms) {
        static Judgement no(String reason, Optional<Terms> terms) {
            return new Judgement(false, 0, reason, terms);
        }
    }

    private TimeProof() {}

    /** For the gate and for people: whether this rung exists for a host, before any work on it. */
    static Judgement outlook(FencingState s, HostId host, Incarnation life) {
        Optional<Terms> terms = s.detector.terms(host, life).map(ShownTerms::terms);
        Optional<String> missing = missing(s, host, terms);
        if (missing.isPresent()) {
            return Judgement.no(missing.get(), terms);
        }
        long last = Math.max(lastOnStorages(s, host, life), ownAck(s, host));
        return new Judgement(true, last + wait(s, terms.get()), "estimated by this host alone", terms);
    }

    /** For the claimer, with the promises it holds. */
    static Judgement judge(FencingState s, FenceWork work, long nowNs) {
        Optional<Terms> terms = terms(s, work);
        Optional<String> missing = missing(s, work.suspect, terms);
        if (missing.isPresent()) {
            return Judgement.no(missing.get(), terms);
        }
        CellRecord record = s.record().orElseThrow();
        if (!isBlocked(s, work, record)) {
            return Judgement.no("too few peers have promised to stop renewing its lease", terms);
        }
        return new Judgement(
                true, lastSeen(s, work, record) + wait(s, terms.get()), "waiting for its watchdog deadline", terms);
    }

    private static Optional<Terms> terms(FencingState s, FenceWork work) {
        Optional<ShownTerms> shown = s.detector.terms(work.suspect, work.life);
        for (HeldPromise promise : work.promises.values()) {
            shown = ShownTerms.of(shown, promise.terms());
        }
        return shown.map(ShownTerms::terms);
    }

    private static Optional<String> missing(FencingState s, HostId host, Optional<Terms> terms) {
        if (terms.isEmpty()) {
            return Optional.of("terms-unknown: no heartbeat has been seen since it joined");
        }
        Terms t = terms.get();
        if (!t.action().isEnforceable()) {
            return Optional.of(unenforced(t.action()));
        }
        if (!t.watchdog().isCounted() || t.watchdogNs() == 0) {
            return Optional.of("no-watchdog: the host has no watchdog");
        }
        if (t.promisesIdleEnd() && !holdsProtectedVm(s, host)) {
            return Optional.empty();
        }
        return t.armed() ? Optional.empty() : Optional.of(UNARMED);
    }

    /** An enforcing host starts a VM only under a permit in the record, and gets none while it is claimed. */
    private static boolean holdsProtectedVm(FencingState s, HostId host) {
        return s.replica.permits().stream()
                .anyMatch(permit -> permit.stage() == PermitStage.REDEEMED
                        && permit.destination().equals(host)
                        && !s.replica.spares(permit.vm()));
    }

    private static long wait(FencingState s, Terms terms) {
        return TakeoverTime.ns(terms, s.config.rhoPpm());
    }

    /**
     * Decision 0003: the suspect may count with the gone set of any epoch from the newest it is known to have had up to
     * the one in force, so the promised hosts must block under each of them.
     */
    static boolean isBlocked(FencingState s, FenceWork work, CellRecord record) {
        return newestEpochOf(s, work) >= record.goneHistory().get(0).epoch() && isBlocked(s, work, record, true);
    }

    /**
     * The same under the epochs that the record still knows, and in which the suspect did not count alone: enough to
     * act on it, for a shell and its power prove what they find; not for a proof that rests on the promises. Behind an
     * operator's word, or a device that says off, the epoch in force is enough.
     */
    static boolean mayBeBlocked(FencingState s, FenceWork work, CellRecord record) {
        return isBlocked(s, work, record, false);
    }

    private static boolean isBlocked(FencingState s, FenceWork work, CellRecord record, boolean strict) {
        Set<HostId> promised = promised(s, work);
        promised.addAll(record.gone());
        promised.addAll(EndedLives.of(record));
        if (!strict) {
            s.context.hosts().stream()
                    .filter(other -> OperatorWord.waives(s, work.suspect, other))
                    .forEach(promised::add);
        }
        return isBlockedBy(promised, s, work, record, strict);
    }

    private static Set<HostId> promised(FencingState s, FenceWork work) {
        Set<HostId> promised = new HashSet<>(work.promises.keySet());
        promised.add(s.self());
        return promised;
    }

    private static boolean isBlockedBy(
            Set<HostId> promised, FencingState s, FenceWork work, CellRecord record, boolean strict) {
        // Hosts that fell together may have renewed each other under an earlier epoch, unless somebody knows them dead.
        boolean said = !strict && (OperatorWord.of(s, work).isPresent() || PowerRung.saysOff(s, work));
        long epoch = said ? record.epoch() : newestEpochOf(s, work);
        return record.goneHistory().stream()
                .filter(set -> set.epoch() >= epoch)
                .map(GoneSet::gone)
                .map(record::countedWithout)
                .filter(counted -> !counted.isEmpty()) // the last one left when the others were gone: nobody renewed
                .filter(counted -> strict || !counted.equals(Set.of(work.suspect)))
                .allMatch(counted -> Quorum.blocks(counted, promised, work.suspect));
    }

    private static long newestEpochOf(FencingState s, FenceWork work) {
        long newest = 0;
        for (Lane lane : s.lanes.all()) {
            Sighting sighting = lane.sighting(work.suspect);
            if (sighting != null && sighting.latest().incarnation().equals(work.life)) {
                newest = Math.max(newest, sighting.latest().epoch());
            }
        }
        PeerView peer = s.peers.get(work.suspect);
        if (peer != null
                && peer.lastAcked() != null
                && peer.lastAcked().incarnation().equals(work.life)) {
            newest = Math.max(newest, peer.lastAcked().epoch());
        }
        for (HeldPromise promise : work.promises.values()) {
            newest = Math.max(newest, promise.epoch());
        }
        return newest;
    }

    private static long lastSeen(FencingState s, FenceWork work, CellRecord record) {
        long last = Math.max(lastOnStorages(s, work.suspect, work.life), ownAck(s, work.suspect));
        last = Math.max(last, s.replica.watchedSinceNs(work.suspect)); // a join renews, too
        Set<HostId> promised = new HashSet<>(Set.of(s.self()));
        for (Map.Entry<HostId, HeldPromise> promise : work.promises.entrySet()) {
            // Its terms and its epoch are relied on, so the moment at which they were shown counts in any case.
            if (promise.getValue().terms().isPresent()) {
                promised.add(promise.getKey());
                last = Math.max(last, promise.getValue().lastSeenNs());
            }
        }
        // The dead may have acknowledged it until they ended, and who has just begun until then. They are counted on no
        // further than the others' promises need them: of hosts that die together, each would else wait for the proof
        // of the one before it, and all of them for one that comes back (decision 0007).
        for (Map.Entry<HostId, Long> host : unsure(s, work, record)) {
            if (!promised.contains(host.getKey()) && !isBlockedBy(promised, s, work, record, true)) {
                promised.add(host.getKey());
                last = Math.max(last, host.getValue());
            }
        }
        return last;
    }

    /** Until when each may have acknowledged it, of those that cannot say; the earliest first. */
    private static List<Map.Entry<HostId, Long>> unsure(FencingState s, FenceWork work, CellRecord record) {
        Map<HostId, Long> until = new HashMap<>();
        Stream.concat(record.gone().stream(), EndedLives.of(record).stream())
                .forEach(dead -> until.put(dead, endSeenNs(s, record, dead)));
        work.promises.forEach((host, promise) -> until.put(host, promise.lastSeenNs()));
        return until.entrySet().stream().sorted(Map.Entry.comparingByValue()).toList();
    }

    private static long endSeenNs(FencingState s, CellRecord record, HostId dead) {
        if (record.host(dead).isEmpty()) {
            return Timing.NEVER; // it never joined, so it never acknowledged anybody
        }
        // A life that had ended before its host was gone, or was taken out, acknowledged nobody in between.
        FirstSeen ended = s.replica.endedSeen(dead);
        boolean same = ended != null && record.isJoined(dead, ended.life());
        FirstSeen seen = same ? ended : s.replica.goneSeen(dead);
        return seen == null ? Long.MAX_VALUE / 4 : seen.sinceNs();
    }

    /** The latest change any lane showed; a lane that never showed this life says nothing. */
    private static long lastOnStorages(FencingState s, HostId host, Incarnation life) {
        long last = Timing.NEVER;
        for (Lane lane : s.lanes.all()) {
            Sighting sighting = lane.sighting(host);
            if (sighting != null) {
                last = Math.max(last, sighting.renewedBeforeNs(life));
            }
        }
        return last;
    }

    /** Rule 2: what an earlier process of this host acknowledged is unknown; it may have till this one began. */
    private static long ownAck(FencingState s, HostId host) {
        PeerView peer = s.peers.get(host);
        return Math.max(s.facts.processStartNs(), peer == null ? Timing.NEVER : peer.ackSentNs());
    }

    /** Why time proves nothing for a host that published this action. */
    private static String unenforced(SelfFenceAction action) {
        return "action-not-enforced: "
                + switch (action) {
                    case SHADOW -> "no permit by time; mode is shadow";
                    case DISARMED -> "no permit by time; its reaction is switched off";
                    case COOLDOWN -> "no permit by time now; it is in its self-fencing cooldown";
                    default -> "no permit by time ever; selfFence.action is " + action.word();
                };
    }
}
