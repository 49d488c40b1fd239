package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.host.StartBarriers;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.EffectObservation;

/** Routes the result of each command for {@link AgentCore}, so that the component that waits for it can go on. */
final class EffectDesk {
    private EffectDesk() {}

    static void take(AgentState s, EffectObservation observation, long nowNs, Out out) {
        if (observation instanceof EffectObservation.RecordStored stored) {
            s.replica.stored(stored, nowNs);
            s.permits.recordStored(stored, out);
        } else if (observation instanceof EffectObservation.BarrierStored stored) {
            if (StartBarriers.isIdleMarker(stored.vm())) {
                s.lease.idleMarkerStored(stored.ok());
            } else if (stored.vm().equals(StartBarriers.HOLD_MARKER)) {
                s.lease.holdMarkerStored(stored.ok());
            } else {
                s.permits.barrierStored(stored, nowNs, out);
            }
        } else if (observation instanceof EffectObservation.PromiseStored stored) {
            s.witness.stored(stored, nowNs, out);
        } else if (observation instanceof EffectObservation.MemoryStored stored) {
            s.policy.stored(stored, s.lease.isEndPromised(), nowNs, out);
        } else if (observation instanceof EffectObservation.HostActed acted) {
            out.event(new JournalEvent.HostActionDone(
                    s.context.self(), acted.action().word(), acted.ok(), acted.detail()));
        } else if (observation instanceof EffectObservation.VmsStopped stopped) {
            s.leaseExpiry.vmsStopped(stopped, nowNs, out);
        } else if (observation instanceof EffectObservation.FreezeFinished done) {
            s.lease.freezeFinished(done, out);
        } else if (observation instanceof EffectObservation.FreezeRefused refused) {
            s.leaseExpiry.freezeRefused(refused.obstacle(), nowNs, out);
        } else if (observation instanceof EffectObservation.ResumeFinished done) {
            s.lease.resumeFinished(done, nowNs, out);
        } else if (observation instanceof EffectObservation.VmsEnded done) {
            s.disks.vmsEnded(done, out);
        } else if (observation instanceof EffectObservation.DiskLooked looked) {
            s.disks.diskLooked(looked, out);
        } else if (observation instanceof EffectObservation.HostKeyCompared compared) {
            s.alerting.keyCompared(compared);
        } else if (observation instanceof EffectObservation.CertificatesRead read) {
            s.alerting.certificatesRead(read);
        } else if (observation instanceof EffectObservation.AlertDelivered delivered) {
            s.alerting.delivered(delivered, out);
        } else if (observation instanceof EffectObservation.PowerLooked) {
            s.fencing.take(observation, nowNs, out);
            s.lease.renewByDevices(s.fencing.peersOffNs(), nowNs, out);
        } else {
            s.fencing.take(observation, nowNs, out); // the lock, SSH and power
        }
    }
}
