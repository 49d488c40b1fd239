package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.model.HostId;
import io.quorumfence.model.event.JournalEvent;
import java.util.List;
import java.util.Map;

/**
 * The lease's renewals by fence devices (rule 30). A member that was off at some time starts its next agent later, and
 * counts this host's silence from then. Every member must be covered, also one that the record shows as gone: it may
 * have returned unnoticed, and could prove the others and then this host.
 */
final class DeviceRenewals {
    private DeviceRenewals() {}

    /** @param offNs by member: when the last query that found it off was asked */
    static void renew(LeaseState s, Map<HostId, Long> offNs, long nowNs, Out out) {
        boolean counts =
                s.record().filter(record -> !record.gone().contains(s.self())).isPresent();
        if (offNs.isEmpty() || !counts || !s.leaseLives(nowNs) || s.isFrozen() || s.isMisled) {
            return;
        }
        long coveredNs = nowNs;
        for (PeerView peer : s.peers.all()) {
            long peerNs = Math.max(offNs.getOrDefault(peer.host(), Timing.NEVER), acknowledgedNs(s, peer.host()));
            coveredNs = Math.min(coveredNs, peerNs);
        }
        if (coveredNs <= s.renewals.lastRenewalNs() || !s.replica.mayCountPeers()) {
            return;
        }
        if (s.renewals.devicesNs < s.renewals.lastRenewalNs()) {
            long sinceNs = coveredNs;
            List<HostId> off = offNs.keySet().stream()
                    .filter(host -> acknowledgedNs(s, host) < sinceNs)
                    .sorted()
                    .toList();
            out.event(new JournalEvent.LeaseRenewedByDevices(s.self(), off));
        }
        s.renewals.devicesNs = coveredNs;
    }

    /** When the newest round that the peer acknowledged was sent. */
    private static long acknowledgedNs(LeaseState s, HostId peer) {
        return s.renewals.rounds.stream()
                .filter(round -> round.acked().contains(peer))
                .mapToLong(round -> round.sentNs())
                .max()
                .orElse(Timing.NEVER);
    }
}
