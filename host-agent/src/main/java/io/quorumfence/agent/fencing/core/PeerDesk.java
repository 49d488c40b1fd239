package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.observation.PeerObservation;

/** Routes what peers send from {@link AgentCore} to the components that renew leases, suspect and fence by it. */
final class PeerDesk {
    private PeerDesk() {}

    static void take(AgentState s, PeerObservation observation, long nowNs, Out out) {
        if (observation instanceof PeerObservation.AckRequestArrived arrived) {
            AckRequest request = arrived.request();
            if (!s.standIns.drops(request, nowNs, out) && s.peers.accept(arrived.plane(), request, nowNs)) {
                s.replica.shownBy(request.from(), request.recordVersion(), nowNs);
                s.acknowledging.answer(arrived.plane(), request, s.permits.toAskAbout(request, nowNs), nowNs, out);
            }
        } else if (observation instanceof PeerObservation.AckArrived arrived) {
            if (s.peers.accept(arrived.plane(), arrived.ack(), nowNs)) {
                s.replica.heardOf(arrived.ack().recordVersion(), nowNs);
                if (arrived.ack().permit() != 0) {
                    s.permits.peerAnswered(arrived.ack(), nowNs);
                } else if (s.lease.isFrozen()) {
                    s.lease.answeredWhileFrozen(arrived.ack(), s.acknowledging.promisedVersion(), nowNs, out);
                } else {
                    s.lease.acknowledged(arrived.ack());
                }
            }
        } else if (observation instanceof PeerObservation.MessageArrived arrived) {
            if (arrived.message() instanceof PeerMessage.Vote vote) {
                s.fencing.voted(vote, nowNs, out);
            } else if (arrived.message() instanceof PeerMessage.JoinRequest request) {
                s.joining.requestArrived(request, nowNs);
            }
        } else if (observation instanceof PeerObservation.StorageSaid said) {
            s.detector.storageSaid(said);
        } else if (observation instanceof PeerObservation.VmsReported report) {
            s.permits.vmsReported(report, nowNs);
        } else if (observation instanceof PeerObservation.RecordHeard heard) {
            s.replica.shown(heard.record(), nowNs);
        } else {
            s.fencing.take(observation, nowNs, out); // opinions, promises and delegated SSH fencing
        }
    }
}
