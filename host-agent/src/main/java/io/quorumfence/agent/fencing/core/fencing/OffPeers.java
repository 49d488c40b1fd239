package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation.PowerLooked;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Asks the fence devices of the silent members while neither storages nor hosts renew this host's lease. The lease
 * takes a trusted off as that member's acknowledgement (rule 30).
 */
final class OffPeers {
    /** With more silent members, this host is probably the one that is cut off, and would only flood their devices. */
    private static final int SILENT_MAX = 4;
    /** Queries overlap, so a device may take three fifths of a lease to answer. */
    private static final int QUERIES_PER_LEASE = 5;

    private record Query(HostId host, long askedNs) {}

    private final FencingContext s;
    private final FenceDevices devices;
    private final Map<Long, Query> queries = new HashMap<>();
    /** By member: when the last query that found it off was asked. */
    private final Map<HostId, Long> offNs = new HashMap<>();

    private long askedNs = Timing.NEVER;

    OffPeers(FencingContext s, FenceDevices devices) {
        this.s = s;
        this.devices = devices;
    }

    void progress(long nowNs, Out out) {
        long lengthNs = s.lease.lengthNs();
        long pauseNs = lengthNs / QUERIES_PER_LEASE;
        boolean due = s.lease.endNs() - nowNs <= lengthNs - pauseNs && nowNs - askedNs >= pauseNs;
        if (!due || !s.lease.lives(nowNs) || s.config.reaction().shadow()) {
            return;
        }
        List<HostId> silent = s.peers.all().stream()
                .filter(peer -> nowNs - peer.lastAckFromNs() > (pauseNs + s.timing.beatNs()) / 2)
                .map(PeerView::host)
                .toList();
        if (silent.isEmpty() || silent.size() > SILENT_MAX || !silent.stream().allMatch(this::isUsable)) {
            return;
        }
        askedNs = nowNs;
        queries.values().removeIf(query -> nowNs - query.askedNs() > lengthNs);
        for (HostId host : silent) {
            long number = s.nextId();
            queries.put(number, new Query(host, nowNs));
            out.command(new LocalCommand.LookAtPower(host, number));
        }
    }

    /**
     * A device may report off a status gap early. The host behind it must not be able to prove this one meanwhile.
     * {@link TakeoverTime#lowered} keeps room for every gap that passes here.
     */
    private boolean isUsable(HostId host) {
        return s.config.ladder().of(host).powered()
                && devices.trust.isBelieved(host)
                && devices.trust.statusGapNs(host) <= TakeoverTime.ns(s.config) - s.timing.selfNs();
    }

    /** Call it after {@link FenceDevices} has taken the answer. */
    void looked(PowerLooked looked) {
        Query query = queries.remove(looked.look());
        if (query != null
                && looked.answer() == PowerAnswer.OFF
                && isUsable(query.host())
                && !devices.trust.mayHaveRestarted(query.host())) {
            offNs.merge(query.host(), query.askedNs(), Math::max);
        }
    }

    Map<HostId, Long> offNs() {
        return Map.copyOf(offNs);
    }
}
