package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.host.StartBarriers;
import io.quorumfence.agent.fencing.core.permit.LocalPermit.Handover;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation.BarrierStored;
import io.quorumfence.model.observation.PeerObservation.VmsReported;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Lets a VM that has ended here start elsewhere although this host has no storage majority (rule 20). Such a host can
 * neither end the permit nor write a beat without the VM. It reports both to its peers, which end the permit for it and
 * prefer the report to its older beats.
 */
final class Reports {
    /** A host repeats its report every 2 s. */
    private static final long LATELY_NS = 10_000 * Timing.MILLI;

    private final PermitContext agent;
    private final LocalPermits permits;

    /** The newest report of each host that has had no storage majority. */
    private final Map<HostId, VmsReported> reports = new HashMap<>();

    private final Map<HostId, Long> heardNs = new HashMap<>();

    Reports(PermitContext agent, LocalPermits permits) {
        this.agent = agent;
        this.permits = permits;
    }

    /** Takes over what an earlier agent may have reported. */
    void resume() {
        agent.context.facts().barriers().stream()
                .filter(StartBarriers::isPermitMarker)
                .forEach(marker -> permits.of(marker.value().getLeastSignificantBits()).handover = Handover.MARKED);
    }

    private static VmId marker(long permit) {
        return new VmId(new UUID(StartBarriers.PERMIT_MARKER, permit));
    }

    /**
     * The permit's VM is verified gone. A report may arrive at any later time, so the marker comes first: no later
     * agent may start the VM under this permit once more.
     */
    void verifiedGone(Permit permit, long nowNs, Out out) {
        if (!agent.disks.hasStorageMajority(nowNs) && !permits.isGivenUp(permit)) {
            permits.of(permit.id()).handover = Handover.MARKING;
            out.command(new LocalCommand.StoreBarrier(marker(permit.id())));
        }
    }

    void markerStored(BarrierStored stored) {
        long id = stored.vm().value().getLeastSignificantBits();
        if (stored.ok() && permits.isLeftToPeers(id)) {
            permits.of(id).handover = Handover.MARKED;
        }
    }

    /** Removes the markers of permits that have ended. */
    void progress(Out out) {
        if (!agent.replica.isRead()) {
            return;
        }
        for (LocalPermit local : permits.all()) {
            if (local.handover != Handover.NONE
                    && agent.record()
                            .orElseThrow()
                            .permit(local.id)
                            .filter(Permit::isOpen)
                            .isEmpty()) {
                local.handover = Handover.NONE;
                out.command(new LocalCommand.LiftBarrier(marker(local.id)));
            }
        }
    }

    /**
     * @param sequence no beat of this incarnation has a higher one yet
     * @param isEmptying VMs may soon migrate away, which their destinations allow only with a new list
     */
    Optional<VmsReported> own(long sequence, boolean isEmptying, long nowNs) {
        // A newer record may hold a permit for this host, which it cannot read.
        boolean isBehind = agent.replica.heardVersion() > agent.replica.knownVersion();
        if (!agent.lease.lives(nowNs)
                || agent.disks.hasStorageMajority(nowNs)
                || (agent.barriers.vms().isEmpty() && !isBehind && !holdsUnredeemed() && !isEmptying)) {
            return Optional.empty();
        }
        List<Long> ended = agent.replica.ownRedeemed().stream()
                .filter(permit -> permits.isGivenUp(permit))
                .map(Permit::id)
                .toList();
        return Optional.of(new VmsReported(
                agent.self(), agent.local.requireIncarnation(), sequence, agent.inventory.published(), ended));
    }

    private boolean holdsUnredeemed() {
        return agent.replica.ownPermits().size() > agent.replica.ownRedeemed().size();
    }

    /** The hosts that have lately reported that they have no storage majority. */
    Set<HostId> reporters(long nowNs) {
        heardNs.values().removeIf(atNs -> nowNs - atNs > LATELY_NS);
        return heardNs.keySet();
    }

    void heard(VmsReported report, long nowNs) {
        if (!agent.lease.lives(nowNs)
                || agent.record()
                        .filter(record -> record.isJoined(report.host(), report.life()))
                        .isEmpty()) {
            return;
        }
        heardNs.put(report.host(), nowNs);
        reports.merge(
                report.host(),
                report,
                (old, now) -> old.life().equals(now.life()) && old.sequence() >= now.sequence() ? old : now);
        for (long id : report.endedPermits()) {
            agent.record()
                    .flatMap(record -> record.permit(id))
                    .filter(permit -> permit.isHeldBy(report.host(), report.life()))
                    .ifPresent(permit -> permits.end(permit.id(), true, nowNs));
        }
    }

    /** Whether the holder of the permit has lately reported that it runs the VM. */
    boolean showsRunning(Permit held, long nowNs) {
        VmsReported report = reports.get(held.destination());
        return report != null
                && reporters(nowNs).contains(report.host())
                && held.isHeldBy(report.host(), report.life())
                && report.vms().names(held.vm());
    }

    /** Whether the host has reported the VM absent since it wrote this beat. */
    boolean overrules(Beat beat, VmId vm) {
        VmsReported report = reports.get(beat.host());
        return report != null
                && report.life().equals(beat.incarnation())
                && report.sequence() >= beat.sequence()
                && !report.vms().mayHold(vm);
    }
}
