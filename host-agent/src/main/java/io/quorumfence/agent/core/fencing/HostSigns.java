package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.network.PeerView;
import io.quorumfence.agent.core.storage.Lane;
import io.quorumfence.agent.core.storage.Sighting;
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
    Optional<Incarnation> life(HostId host) {
        return s.record().map(CellRecord::hosts).map(hosts -> hosts.get(host)).map(HostEntry::incarnation);
    }

    /** When this incarnation was last heard or seen. */
    long lastNs(HostId host, Incarnation life) {
        long newest = heard(host, life).map(PeerView::lastSignNs).orElse(Timing.NEVER);
        for (Lane lane : s.lanes.all()) {
            newest = Math.max(newest, seenNs(lane, host, life));
        }
        return newest;
    }

    boolean isSeenSince(HostId host, long sinceNs) {
        return life(host).filter(life -> lastNs(host, life) > sinceNs).isPresent();
    }

    static long seenNs(Lane lane, HostId host, Incarnation life) {
        Sighting sighting = lane.sighting(host);
        return sighting != null && sighting.moved() ? sighting.seenNs(life) : Timing.NEVER;
    }

    Optional<PeerView> heard(HostId host, Incarnation life) {
        return Optional.ofNullable(s.peers.get(host))
                .filter(peer ->
                        peer.request() != null && peer.request().incarnation().equals(life));
    }
}
