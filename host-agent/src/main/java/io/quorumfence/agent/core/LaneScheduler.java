package io.quorumfence.agent.core;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.storage.Lane;

/** Gives each idle lane its next operation: beat, mail, ballot, seal, scan, in that order. */
final class LaneScheduler {
    private LaneScheduler() {}

    static void pump(AgentState s, long nowNs, Out out) {
        if (s.lease.isFrozen()) {
            scanWhileEmpty(s, nowNs, out);
            return; // a beat on a storage that the filter does not cover would put off the failover
        }
        for (Lane lane : s.lanes.all()) {
            if (lane.isReady(nowNs)) {
                next(s, lane, nowNs, out);
            }
        }
    }

    /** An empty host has no filter, and rejoins as soon as it finds that the storages answer. */
    private static void scanWhileEmpty(AgentState s, long nowNs, Out out) {
        for (Lane lane : s.lanes.all()) {
            if (!s.lease.terms().armed() && lane.isReady(nowNs)) {
                s.lanes.scanIfDue(lane, nowNs, out);
            }
        }
    }

    private static void next(AgentState s, Lane lane, long nowNs, Out out) {
        boolean mayWrite = s.context.uptimeNs(nowNs) >= s.context.timing().flightNs();
        boolean owed = s.lease.isBeatOwed(lane) || s.pill.isBeatOwed(lane, nowNs) || s.disks.isBeatOwed(lane, nowNs);
        boolean beatDue = mayWrite && s.local.isShown() && (nowNs >= lane.nextBeatNs() || owed);
        boolean beatFirst = beatDue && !(lane.mayPostponeBeat(owed) && s.lease.mayBeatWait(lane, nowNs));
        if (!beatFirst
                && ((mayWrite && s.fencing.useLane(lane, nowNs, out))
                        || s.ballots.useLane(lane, mayWrite, nowNs, out)
                        || (mayWrite && s.storageChange.useLane(lane, nowNs, out)))) {
            return;
        }
        if (beatDue) {
            s.lease.writeBeat(lane, s.pill.prepareBeat(lane), nowNs, out);
        } else {
            s.lanes.scanIfDue(lane, nowNs, out);
        }
    }
}
