package io.quorumfence.agent.core.permit;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.host.StartBarriers;
import io.quorumfence.model.Beat;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation.BarrierStored;
import io.quorumfence.model.observation.PeerObservation.VmsReported;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Rule 20: a host without a storage majority can neither end a permit nor write a beat without the VM. It reports both
 * to its peers, which end the permit for it and prefer the report to its older beats.
 */
final class Reports {
    private Reports() {}

    /** Takes over what an earlier agent may have reported. */
    static void resume(PermitState s) {
        s.context.facts().barriers().stream()
                .filter(StartBarriers::isPermitMarker)
                .forEach(marker -> s.givenUp.put(marker.value().getLeastSignificantBits(), true));
    }

    private static VmId marker(long permit) {
        return new VmId(new UUID(StartBarriers.PERMIT_MARKER, permit));
    }

    /**
     * The permit's VM is verified gone. A report may arrive at any later time, so the marker comes first: no later
     * agent may start the VM under this permit once more.
     */
    static void verifiedGone(PermitState s, Permit permit, long nowNs, Out out) {
        if (!s.disks.hasStorageMajority(nowNs) && !isGivenUp(s, permit)) {
            s.givenUp.put(permit.id(), false);
            out.command(new LocalCommand.StoreBarrier(marker(permit.id())));
        }
    }

    static void markerStored(PermitState s, BarrierStored stored) {
        if (stored.ok()) {
            s.givenUp.replace(stored.vm().value().getLeastSignificantBits(), true);
        }
    }

    /** Whether nothing starts under the permit any more, although this host's record may still show it open. */
    static boolean isGivenUp(PermitState s, Permit permit) {
        return s.givenUp.getOrDefault(permit.id(), false);
    }

    /** Removes the markers of permits that have ended. */
    static void progress(PermitState s, Out out) {
        if (s.givenUp.isEmpty() || !s.replica.isRead()) {
            return;
        }
        for (long id : List.copyOf(s.givenUp.keySet())) {
            if (s.record().orElseThrow().permit(id).filter(Permit::isOpen).isEmpty()) {
                s.givenUp.remove(id);
                out.command(new LocalCommand.LiftBarrier(marker(id)));
            }
        }
    }

    /** @param sequence no beat of this incarnation has a higher one yet */
    static Optional<VmsReported> own(PermitState s, long sequence, long nowNs) {
        if (!s.lease.lives(nowNs)
                || s.disks.hasStorageMajority(nowNs)
                || s.barriers.vms().isEmpty()) {
            return Optional.empty();
        }
        List<Long> ended = s.replica.ownRedeemed().stream()
                .filter(permit -> isGivenUp(s, permit))
                .map(Permit::id)
                .toList();
        return Optional.of(new VmsReported(s.self(), s.local.requireLife(), sequence, s.inventory.published(), ended));
    }

    static void heard(PermitState s, VmsReported report, long nowNs) {
        if (!s.lease.lives(nowNs)
                || s.record()
                        .filter(record -> record.isJoined(report.host(), report.life()))
                        .isEmpty()) {
            return;
        }
        s.reports.merge(
                report.host(),
                report,
                (old, now) -> old.life().equals(now.life()) && old.sequence() >= now.sequence() ? old : now);
        for (long id : report.endedPermits()) {
            s.record()
                    .flatMap(record -> record.permit(id))
                    .filter(permit -> permit.isHeldBy(report.host(), report.life()))
                    .ifPresent(permit -> s.end(permit.id(), true, nowNs));
        }
    }

    /** Whether the host has reported the VM absent since it wrote this beat. */
    static boolean overrules(PermitState s, Beat beat, VmId vm) {
        VmsReported report = s.reports.get(beat.host());
        return report != null
                && report.life().equals(beat.incarnation())
                && report.sequence() >= beat.sequence()
                && !report.vms().mayHold(vm);
    }
}
