package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.agent.fencing.core.storage.Sighting;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.record.CellRecord;
import java.util.Optional;

/** The signs of life of one incarnation, against which the answers of its fence devices are checked. */
final class HostSigns {
    private final FencingContext s;

    HostSigns(FencingContext s) {
        this.s = s;
    }

    /** The host's newest incarnation in the known record. */
    Optional<Incarnation> incarnation(HostId host) {
        return s.record().map(CellRecord::hosts).map(hosts -> hosts.get(host)).map(HostEntry::incarnation);
    }

    /** When this incarnation was last heard or seen. */
    long lastNs(HostId host, Incarnation incarnation) {
        long newest = heard(host, incarnation).map(PeerView::lastSignNs).orElse(Timing.NEVER);
        for (WorkerState worker : s.workers.all()) {
            newest = Math.max(newest, seenNs(worker, host, incarnation));
        }
        return newest;
    }

    boolean isSeenSince(HostId host, long sinceNs) {
        return incarnation(host)
                .filter(incarnation -> lastNs(host, incarnation) > sinceNs)
                .isPresent();
    }

    static long seenNs(WorkerState worker, HostId host, Incarnation incarnation) {
        Sighting sighting = worker.sighting(host);
        return sighting != null && sighting.moved() ? sighting.seenNs(incarnation) : Timing.NEVER;
    }

    Optional<PeerView> heard(HostId host, Incarnation incarnation) {
        return Optional.ofNullable(s.peers.get(host))
                .filter(peer ->
                        peer.request() != null && peer.request().incarnation().equals(incarnation));
    }
}
