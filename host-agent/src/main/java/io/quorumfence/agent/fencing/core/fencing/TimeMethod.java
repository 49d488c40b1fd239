package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.replica.FirstSeen;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.ShownTerms;
import io.quorumfence.model.Terms;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedIncarnations;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The proof by time. Silence is a proof only if the suspect promised an end that its watchdog enforces, and only
 * T_takeover after the last moment at which anything could have renewed its lease.
 */
final class TimeMethod {
    private static final long FIRST_ANSWER_NS = 5_000 * Timing.MILLI;
    private static final String OUTLIVED = "it is still running after its watchdog deadline, so its watchdog failed";

    private final FencingContext s;
    private final FenceWork work;
    private final Promises promises;
    private final WatchdogDeadlines deadlines;
    private final SshProbes probes;
    private final FenceDevices devices;

    /** SSH found a VM alive past the deadline: the watchdog has failed, and time proves nothing for this claim. */
    private boolean outlived;

    TimeMethod(FencingContext s, FenceWork work, Promises promises, FencingState known) {
        probes = known.probes;
        devices = known.devices;
        this.s = s;
        this.work = work;
        this.promises = promises;
        deadlines = known.deadlines;
    }

    Finding check(SshEvidence ssh, long nowNs) {
        WatchdogDeadline deadline = deadline();
        if (!deadline.possible() || nowNs <= deadline.opensNs()) {
            return new Finding.Waiting(deadline.reason());
        }
        Optional<String> doubt = doubt(ssh, deadline.opensNs(), nowNs);
        if (doubt.isPresent()) {
            return new Finding.Waiting(doubt.get());
        }
        ProofLevel level = deadline.terms().orElseThrow().timeLevel();
        return new Finding.Proven(
                new Proof(FencingMethod.TIME, level, work.suspect + " has been silent past its watchdog deadline"),
                deadline.reason());
    }

    /** Why a deadline that has passed is no proof. A VM found alive before it must be looked for again. */
    private Optional<String> doubt(SshEvidence ssh, long opensNs, long nowNs) {
        // An earlier claimer may have found a VM alive past the deadline, so a later one tries SSH first.
        // A new claim need not wait for that, if this host has just found no way to connect.
        boolean isFutile = !work.isTakenOver && probes.foundUnreachable(work.suspect, nowNs);
        boolean soon = nowNs - work.climbedNs < FIRST_ANSWER_NS && !isFutile;
        if (opensNs < work.climbedNs && ssh.verdict().isEmpty() && ssh.underWay() && soon) {
            return Optional.of("its watchdog deadline has passed; waiting for the first SSH attempt");
        }
        if (outlived) {
            return Optional.of(OUTLIVED);
        }
        return ssh.foundAlive()
                ? Optional.of("a VM was still running at the last SSH attempt; trying again")
                : Optional.empty();
    }

    /** An SSH attempt that began at this time has found a VM alive. */
    void foundAlive(long startedNs) {
        WatchdogDeadline deadline = deadline();
        outlived |= deadline.possible() && startedNs > deadline.opensNs();
    }

    /**
     * Whether the proof has all its promises and only waits. It touches no host, so it also completes when the
     * promisers have failed since.
     */
    boolean onlyWaits(SshEvidence ssh, long nowNs) {
        if (!work.isClimbing() || outlived || ssh.foundAlive()) {
            return false;
        }
        WatchdogDeadline deadline = deadline();
        return s.lease.lives(nowNs)
                && s.detector.seesWell(work.suspect, nowNs)
                && deadline.possible()
                && deadline.opensNs() >= work.climbedNs;
    }

    /** The deadline by the promises that this host holds. */
    WatchdogDeadline deadline() {
        Optional<Terms> terms = terms();
        Optional<String> missing = deadlines.missing(work.suspect, terms);
        if (missing.isPresent()) {
            return WatchdogDeadline.none(missing.get(), terms);
        }
        if (!promises.isBlocked()) {
            String reason = promises.isEpochKept()
                    ? "too few peers have promised to stop renewing its lease"
                    : "too many hosts have left or joined since its last heartbeat";
            return WatchdogDeadline.none(reason, terms);
        }
        long opensNs = lastSeen(s.record().orElseThrow()) + deadlines.takeoverNs(terms.get());
        return new WatchdogDeadline(true, opensNs, "waiting for its watchdog deadline", terms);
    }

    /**
     * The deadline that an off must not put off. A fence device that answers also ends a host whose watchdog fails, so
     * a lowered timeout takes no time from it. Terms do not name the full timeout, so this takes this host's.
     */
    WatchdogDeadline deadlineForOff(boolean reachesDevice) {
        WatchdogDeadline deadline = deadline();
        if (outlived) {
            return WatchdogDeadline.none(OUTLIVED, deadline.terms());
        }
        if (!deadline.possible() || !reachesDevice) {
            return deadline;
        }
        Terms terms = deadline.terms().orElseThrow();
        Terms full = terms.withWatchdogNs(Math.max(terms.watchdogNs(), s.timing.watchdogNs()));
        long laterNs = deadlines.takeoverNs(full) - deadlines.takeoverNs(terms);
        return new WatchdogDeadline(true, deadline.opensNs() + laterNs, deadline.reason(), deadline.terms());
    }

    private Optional<Terms> terms() {
        Optional<ShownTerms> shown = s.detector.terms(work.suspect, work.incarnation);
        for (HeldPromise promise : promises.byPeer().values()) {
            shown = ShownTerms.of(shown, promise.terms());
        }
        return shown.map(ShownTerms::terms);
    }

    private long lastSeen(CellRecord record) {
        long last = deadlines.lastRenewalNs(work.suspect, work.incarnation);
        last = Math.max(last, s.replica.watchedSinceNs(work.suspect)); // a join renews, too
        Set<HostId> promised = new HashSet<>(Set.of(s.self()));
        for (Map.Entry<HostId, HeldPromise> promise : promises.byPeer().entrySet()) {
            // Its terms and its epoch are relied on, so the moment at which they were shown counts in any case.
            if (promise.getValue().terms().isPresent()) {
                promised.add(promise.getKey());
                last = Math.max(last, promise.getValue().lastSeenNs());
            }
        }
        // A dead peer may have acknowledged the suspect until it ended, and a new agent's host until that agent began.
        // They count only where the other promises do not block. Otherwise each of several hosts that die together
        // would wait for the proof of the one before it (decision 0007).
        for (Map.Entry<HostId, Long> host : unsure(record)) {
            if (!promised.contains(host.getKey()) && !promises.isBlockedBy(promised)) {
                promised.add(host.getKey());
                last = Math.max(last, host.getValue());
            }
        }
        return last;
    }

    /** For each host that cannot say: until when it may have acknowledged the suspect. The earliest comes first. */
    private List<Map.Entry<HostId, Long>> unsure(CellRecord record) {
        Map<HostId, Long> until = new HashMap<>();
        Stream.concat(record.gone().stream(), EndedIncarnations.of(record).stream())
                .forEach(dead -> until.put(dead, endSeenNs(record, dead)));
        promises.byPeer().forEach((host, promise) -> until.put(host, promise.lastSeenNs()));
        return until.entrySet().stream().sorted(Map.Entry.comparingByValue()).toList();
    }

    private long endSeenNs(CellRecord record, HostId dead) {
        if (record.host(dead).isEmpty()) {
            return Timing.NEVER; // it never joined, so it never acknowledged anybody
        }
        // An incarnation that ended before its host was gone or removed acknowledged no peer in between.
        FirstSeen ended = s.replica.endedSeen(dead);
        boolean same = ended != null && record.isJoined(dead, ended.incarnation());
        FirstSeen seen = same ? ended : s.replica.goneSeen(dead);
        return seen == null ? Long.MAX_VALUE / 4 : Math.min(seen.sinceNs(), switchedOffNs(record, dead));
    }

    /** During a hold, a proof by power comes long after the device has first reported the host off. */
    private long switchedOffNs(CellRecord record, HostId dead) {
        return record.host(dead)
                .flatMap(entry -> record.standingClaimOn(dead, entry.incarnation()))
                .filter(claim -> claim.proof()
                        .filter(proof -> proof.rung() == FencingMethod.POWER)
                        .isPresent())
                .map(claim -> devices.endedNs(dead, claim.incarnation()).orElse(Long.MAX_VALUE))
                .orElse(Long.MAX_VALUE);
    }
}
