package io.quorumfence.agent.ceph.core;

import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.record.CellRecord;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the blocklist guard needs to know of its agent at one moment, to decide which hosts belong on Ceph's blocklist
 * and whether a start must wait for that.
 *
 * @param joined the counter of the joined incarnation; 0 if there is none
 * @param between whether the host has rebooted or verified its VMs gone, and has not joined since
 * @param renewedNs when the latest round began that renewed the lease; far in the past if none did
 */
public record FencingSummary(
        Optional<CellRecord> record, long joined, boolean between, long renewedNs, Suspects suspects) {
    /**
     * Hosts that are not proven gone yet.
     *
     * @param toBlocklist this agent's open fence claims on hosts that have lost their leases
     * @param offSinceNs when a trusted fence device reported each host as off
     */
    public record Suspects(Set<FenceToken> toBlocklist, Map<HostId, Long> offSinceNs) {}

    public static FencingSummary of(CoreView view) {
        long joined = view.own().isJoined()
                ? view.own().incarnation().map(Incarnation::counter).orElse(0L)
                : 0;
        return new FencingSummary(
                view.known(),
                joined,
                view.own().isBetweenIncarnations(),
                view.lease().renewedNs(),
                new Suspects(view.toBlocklist(), view.reportedOff()));
    }
}
