package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.storage.WorkerState;

/** Gives each idle worker its next operation: beat, mail, ballot, seal, scan, in that order. */
final class WorkerScheduler {
    private WorkerScheduler() {}

    static void pump(AgentState s, long nowNs, Out out) {
        if (s.lease.isFrozen()) {
            scanWhileEmpty(s, nowNs, out);
            return; // a beat on a storage that the filter does not cover would put off the failover
        }
        for (WorkerState worker : s.workers.all()) {
            if (worker.isReady(nowNs)) {
                next(s, worker, nowNs, out);
            }
        }
    }

    /** An empty host has no filter, and rejoins as soon as it finds that the storages answer. */
    private static void scanWhileEmpty(AgentState s, long nowNs, Out out) {
        for (WorkerState worker : s.workers.all()) {
            if (!s.lease.terms().armed() && worker.isReady(nowNs)) {
                s.workers.scanIfDue(worker, nowNs, out);
            }
        }
    }

    private static void next(AgentState s, WorkerState worker, long nowNs, Out out) {
        boolean mayWrite = s.context.uptimeNs(nowNs) >= s.context.timing().flightNs();
        boolean owed =
                s.lease.isBeatOwed(worker) || s.pill.isBeatOwed(worker, nowNs) || s.disks.isBeatOwed(worker, nowNs);
        boolean beatDue = mayWrite && s.local.isShown() && (nowNs >= worker.nextBeatNs() || owed);
        FailoverHaste haste = owed ? FailoverHaste.NONE : FailoverHaste.of(s, worker, nowNs);
        boolean beatFirst = beatDue
                && haste == FailoverHaste.NONE
                && !(worker.mayPostponeBeat(owed) && s.lease.mayBeatWait(worker, nowNs));
        if (!beatFirst
                && ((mayWrite && s.fencing.useWorker(worker, nowNs, out))
                        || s.ballots.useWorker(worker, mayWrite, nowNs, out)
                        || (mayWrite && s.storageChange.useWorker(worker, nowNs, out)))) {
            return;
        }
        if (haste == FailoverHaste.READ_BEATS) {
            s.workers.scan(worker, nowNs, out);
        } else if (haste == FailoverHaste.STAY_FREE) {
            return;
        } else if (beatDue) {
            s.lease.writeBeat(worker, s.pill.prepareBeat(worker), nowNs, out);
        } else {
            s.workers.scanIfDue(worker, nowNs, out);
        }
    }
}
