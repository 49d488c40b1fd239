package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.HostId;
import io.quorumfence.model.observation.RequestObservation;

/** Routes each request of a peer, the API, the hook or recovery from {@link AgentCore} to the part that answers it. */
final class RequestDesk {
    private RequestDesk() {}

    static void take(AgentState s, RequestObservation observation, long nowNs, Out out) {
        if (observation instanceof RequestObservation.OpinionAsked asked) {
            HostId suspect = asked.suspect();
            s.witness.opinion(
                    asked, s.fencing.isConfirmedDead(suspect), s.fencing.distrustsDeviceOf(suspect), nowNs, out);
        } else if (observation instanceof RequestObservation.PromiseAsked asked) {
            s.witness.asked(asked, s.fencing::abstains, nowNs, out);
        } else if (observation instanceof RequestObservation.ShellAsked
                || observation instanceof RequestObservation.ConfirmDeadAsked
                || observation instanceof RequestObservation.DeviceTrustAsked
                || observation instanceof RequestObservation.SiblingsNamed) {
            s.fencing.take(observation, nowNs, out);
        } else if (observation instanceof RequestObservation.StorageAsked asked) {
            s.disks.storageAsked(asked, nowNs, out);
        } else if (observation instanceof RequestObservation.ReleaseAsked asked) {
            s.quarantine.releaseAsked(asked, out);
        } else if (observation instanceof RequestObservation.ClassAsked asked) {
            s.classes.asked(asked, nowNs, out);
        } else if (observation instanceof RequestObservation.MemberAsked asked) {
            s.membership.asked(asked, nowNs, out);
        } else if (observation instanceof RequestObservation.StoragesAsked asked) {
            s.storageChange.asked(asked, nowNs, out);
        } else if (observation instanceof RequestObservation.RecordShown shown) {
            RecordDesk.shown(s, shown, nowNs, out);
        } else if (observation instanceof RequestObservation.RecordAsked asked) {
            RecordDesk.asked(s, asked, nowNs);
        } else if (observation instanceof RequestObservation.ReactionAsked asked) {
            s.policy.asked(asked, s.lease.isEndPromised(), nowNs, out);
        } else if (observation instanceof RequestObservation.HoldAsked asked) {
            s.lease.holdAsked(asked, nowNs, out);
        } else if (observation instanceof RequestObservation.FenceAsked asked
                && asked.host().equals(s.context.self())) {
            ResetDesk.ordered(s, asked, nowNs, out);
        } else if (observation instanceof RequestObservation.FenceAsked asked) {
            s.standIns.asked(asked, nowNs, out);
        } else {
            s.permits.take(observation, nowNs, out); // the gate and libvirt's hook
        }
    }
}
