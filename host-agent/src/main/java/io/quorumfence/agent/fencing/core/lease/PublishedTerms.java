package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Terms;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.quorum.Quorum;
import java.util.Arrays;

/**
 * Computes this host's terms: the deadlines and the action that its beats and requests publish. Peers time their proofs
 * by them, so they never promise more than the keeper enforces (rule 4).
 */
final class PublishedTerms {
    private PublishedTerms() {}

    /** The terms that go out now. */
    static Terms at(LeaseState s, long nowNs) {
        return s.local.isJoined() ? of(s).withHold(Math.max(s.hold.leftNs(nowNs), s.longLease.lengthNs(s))) : of(s);
    }

    /** The terms apart from the length of a hold or long lease. */
    static Terms of(LeaseState s) {
        boolean counted = s.config.watchdog().isCounted() && s.watchdog.isFed();
        // A successor that finds a latched incarnation has armed nothing, and that incarnation owes what it has
        // promised.
        boolean promised = s.arming.published() || (s.local.phase() == HostPhase.LATCHED && s.policy.isEndOwed());
        Terms terms = new Terms(
                promised ? s.config.action() : s.policy.inForce(),
                s.timing.selfNs(),
                s.timing.actNs(),
                counted ? Math.max(s.watchdog.resetNs(), s.timing.watchdogNs()) : 0,
                counted ? s.config.watchdog() : WatchdogKind.NONE,
                counted && promised,
                suspectNs(s),
                marginNs(s, counted));
        if (counted && s.watchdog.leastNs().isPresent()) {
            terms = TakeoverTime.lowered(
                    terms,
                    s.config,
                    s.watchdog.timeoutNs(),
                    s.watchdog.leastNs().get());
        }
        return (s.longLease.marksTerms() ? terms.markedAlone() : terms)
                .withIdlePromise(!promised && IdlePromise.isPublished(s));
    }

    /**
     * Peers use the longest margin among the last beats on all storages. Without a watchdog no proof uses it, so the
     * host then publishes the one that it expects to have.
     */
    private static long marginNs(LeaseState s, boolean counted) {
        return counted
                ? TakeoverTime.marginNs(s.config, s.watchdog.timeoutNs(), s.watchdog.resetNs(), s.watchdog.leads())
                : TakeoverTime.marginNs(s.config, s.timing.watchdogNs(), true);
    }

    /** The suspicion time for this host. It grows with the storages' delay, so that slow is not taken for dead. */
    private static long suspectNs(LeaseState s) {
        long[] latencies = new long[s.workers.size()];
        int open = 0;
        for (WorkerState worker : s.workers.all()) {
            if (worker.isOpen()) {
                latencies[open++] = Math.max(worker.latencyNs(), worker.slowRoundNs());
            }
        }
        Arrays.sort(latencies, 0, open);
        int counted = Math.min(open, Quorum.majority(s.workers.size()));
        long slowest = counted == 0 ? 0 : latencies[counted - 1];
        return Math.min(s.timing.selfNs(), Math.max(s.timing.suspectNs(), 2 * (slowest + s.timing.beatNs())));
    }
}
