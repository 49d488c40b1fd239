package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.observation.EffectObservation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.step.Step;

/**
 * The agent's decision core. Every step first compares the lease with the time (a late renewal never counts), then
 * takes in the observation, then lets everything that waits go on, and hands at most one operation to each idle worker.
 */
public final class AgentCore {
    private AgentCore() {}

    /**
     * Changes the state in place. The same state, observation and time give the same step. If it throws, the state is
     * half changed and must not be used again.
     *
     * @param nowNs the host's monotonic clock (CLOCK_MONOTONIC_RAW), never going back between steps
     */
    public static Step step(AgentState state, Observation observation, long nowNs) {
        Out out = new Out();
        advance(state, observation, nowNs, out);
        return out.step();
    }

    private static void advance(AgentState s, Observation observation, long nowNs, Out out) {
        if (observation instanceof LocalObservation.StandInSpoke spoke) {
            // It decides nothing: the next step follows without another look at the stand-in's notes.
            s.peers.standInSpoke(spoke);
            s.lease.standInSpoke(spoke, nowNs);
            return;
        }
        s.policy.tick(nowNs);
        s.local.tick(nowNs);
        s.leaseExpiry.checkLease(nowNs, out);
        route(s, observation, nowNs, out);
        if (Calm.holds(s, observation, nowNs)) {
            s.lease.renewBetweenTicks(nowNs, out);
            if (!Calm.isDatagram(observation)) {
                WorkerScheduler.pump(s, nowNs, out);
            }
            return;
        }
        s.replica.tick(nowNs);
        RecordDesk.settle(s, nowNs, out);
        keepOwnHost(s, nowNs, out);
        serveCell(s, nowNs, out);
        if (s.alerting.isDue(nowNs)) {
            s.alerting.watchNetworks(s.context, s.peers, s.lease.holdStatus(nowNs) != null, nowNs);
            s.alerting.update(Alerts.collect(s, nowNs), nowNs, out);
        }
        RecordDesk.settle(s, nowNs, out);
        s.briefing.progress(nowNs, out);
        WorkerScheduler.pump(s, nowNs, out);
    }

    private static void route(AgentState s, Observation observation, long nowNs, Out out) {
        if (observation instanceof StorageObservation o) {
            StorageDesk.take(s, o, nowNs, out);
        } else if (observation instanceof PeerObservation o) {
            PeerDesk.take(s, o, nowNs, out);
        } else if (observation instanceof RequestObservation o) {
            RequestDesk.take(s, o, nowNs, out);
        } else if (observation instanceof EffectObservation o) {
            EffectDesk.take(s, o, nowNs, out);
        } else if (observation instanceof LocalObservation o) {
            LocalDesk.take(s, o, nowNs, out);
        }
    }

    /** Finishes an ended incarnation, joins with the next, arms the watchdog and renews the lease. */
    private static void keepOwnHost(AgentState s, long nowNs, Out out) {
        s.leaseExpiry.retry(nowNs, out);
        s.pill.report(out);
        s.joining.progress(nowNs, out);
        s.joining.shareRequest(s.workers, s.peers, nowNs, out);
        s.policy.progress(s.lease.isEndPromised(), s.lease.endNs(), nowNs, out);
        s.lease.arm(s.armingDemand(), nowNs, out);
        s.leaseExpiry.checkIdleClaim(nowNs, out);
        s.lease.renew(nowNs, out);
    }

    /** Suspects and fences other hosts, and lets waiting requests go on. */
    private static void serveCell(AgentState s, long nowNs, Out out) {
        s.detector.progress(nowNs, out);
        s.fencing.progress(nowNs, out);
        s.witness.progress(s.fencing::abstains, nowNs, out);
        s.permits.progress(nowNs, out);
        s.classes.progress(nowNs);
        s.disks.progress(nowNs, out);
        s.membership.progress(nowNs, out);
    }
}
