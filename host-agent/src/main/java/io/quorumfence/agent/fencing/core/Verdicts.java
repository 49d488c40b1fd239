package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.PeerObservation;
import java.util.Optional;
import java.util.Set;

/**
 * The core's answers that depend on the time, or take too long for every step. The loop renews them at each tick, so
 * they may be a twentieth of a beat old. The core checks again before it stops a VM or resets its host. Immutable.
 *
 * @param noStop why the core would not stop a protected VM for its disk
 * @param noStopOfIgnored the same for a VM whose class is ignore
 * @param noReset why a reset would restart none of this host's VMs, or would cost those of another host
 * @param stopped the VMs that were stopped for their disks, or are being stopped
 * @param mayWrite the VMs that have ended here, and may still have writes under way
 * @param report what this host tells its peers while it has no storage majority
 * @param reportIfEmptying the same, if its VMs may soon migrate away
 * @param blocklistObstacle why Ceph's blocklist cannot prove this host's VMs gone
 */
public record Verdicts(
        Optional<String> noStop,
        Optional<String> noStopOfIgnored,
        Optional<String> noReset,
        Set<VmId> stopped,
        Set<VmId> mayWrite,
        boolean takesVms,
        Optional<PeerObservation.VmsReported> report,
        Optional<PeerObservation.VmsReported> reportIfEmptying,
        Optional<String> blocklistObstacle) {

    /** Only on the thread that steps the state. */
    public static Verdicts of(AgentState s, long nowNs) {
        return new Verdicts(
                s.disks.whyNoStop(/* isIgnored= */ false, nowNs),
                s.disks.whyNoStop(/* isIgnored= */ true, nowNs),
                ResetDesk.objection(s, nowNs).map(Refusal::detail),
                s.disks.stopped(),
                s.disks.mayWrite(),
                canTakeVms(s, nowNs),
                s.permits.report(s.lease.sequence(), /* isEmptying= */ false, nowNs),
                s.permits.report(s.lease.sequence(), /* isEmptying= */ true, nowNs),
                s.lease.blocklistObstacle());
    }

    private static boolean canTakeVms(AgentState s, long nowNs) {
        return s.lease.lives(nowNs)
                && !s.lease.isHeld()
                && s.replica.isRead()
                && s.disks.hasStorageMajority(nowNs)
                && s.inventory.isComplete()
                && !s.local.goesDown()
                && s.quarantine.holds().isEmpty()
                && s.replica
                        .known()
                        .filter(record -> !record.retired().contains(s.context.self()))
                        .isPresent();
    }
}
