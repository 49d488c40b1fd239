package io.quorumfence.agent.fencing.core.network;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.Beat;
import io.quorumfence.model.BeatNotes;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.observation.LocalObservation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Keeps each peer's latest requests and acknowledgements, from which failure detection tells who is silent. */
public final class Peers implements NetworkView {
    private final Timing timing;
    private final int rhoPpm;
    private final List<HostId> hosts;
    /** Where each host stands in both lists. */
    private final Map<HostId, Integer> positions;

    private final List<PeerView> views;

    public Peers(AgentContext context) {
        timing = context.timing();
        rhoPpm = context.config().rhoPpm();
        hosts = context.hosts().stream()
                .filter(host -> !host.equals(context.self()))
                .toList();
        positions = new HashMap<>();
        hosts.forEach(host -> positions.put(host, positions.size()));
        views = hosts.stream().map(PeerView::new).toList();
    }

    @Override
    public List<PeerView> all() {
        return views;
    }

    @Override
    public List<HostId> hosts() {
        return hosts;
    }

    @Override
    public boolean contains(HostId host) {
        return positions.containsKey(host);
    }

    @Override
    public @Nullable PeerView get(HostId host) {
        Integer position = positions.get(host);
        return position == null ? null : views.get(position);
    }

    /** Notes a request for acknowledgement; false when it is stale or not from a peer. */
    public boolean accept(PlaneId plane, AckRequest request, long nowNs) {
        PeerView peer = get(request.from());
        if (peer == null || isOld(peer, request)) {
            return false;
        }
        if (peer.request == null || request.incarnation().isLaterThan(peer.request.incarnation())) {
            peer.seenNs.clear();
            peer.ackSentNs = Timing.NEVER;
            peer.lastAcked = null;
        }
        peer.agentHeardNs = request.standIn() && peer.request != null ? peer.agentHeardNs : nowNs;
        if (!request.equals(peer.request)) {
            peer.requestNs = nowNs;
        }
        peer.request = request;
        peer.answering(request.echo(), nowNs);
        // Rule 19b: only a request that echoes a recent acknowledgement of ours shows that both ways work.
        boolean echoes = request.echo() > 0
                && request.echo() <= nowNs
                && nowNs - request.echo()
                        <= Math.max(timing.suspectNs(), request.terms().suspectNs());
        if (request.phase() == HostPhase.JOINED && echoes) {
            peer.seenNs.note(plane, nowNs);
        }
        return true;
    }

    /**
     * The latest moment at which a beat can have begun that was read at {@code readNs}. A timed beat's sequence is not
     * below its host's clock, and no request's sequence is ahead of that clock by a millisecond.
     */
    public long begunBeforeNs(Beat beat, long readNs) {
        PeerView peer = get(beat.host());
        if (peer == null
                || peer.request == null
                || !peer.request.incarnation().equals(beat.incarnation())
                || !BeatNotes.of(beat).timed()) {
            return readNs;
        }
        long apartNs = Math.max(0, beat.sequence() - peer.request.sequence());

        return Math.min(readNs, peer.requestNs + TakeoverTime.withDrift(apartNs, rhoPpm) + Timing.MILLI);
    }

    /** Notes an acknowledgement; false when it is not from a peer. */
    public boolean accept(PlaneId plane, Ack ack, long nowNs) {
        PeerView peer = get(ack.from());
        if (peer == null) {
            return false;
        }
        peer.ackFromNs.note(plane, nowNs);
        peer.nonce = ack.nonce(); // the newest, not the highest: a peer that booted counts from a smaller one
        return true;
    }

    /** A replayed or overtaken request says nothing; the same round comes once by every network. */
    private static boolean isOld(PeerView peer, AckRequest request) {
        if (peer.request == null) {
            return false;
        }
        int byIncarnation = request.incarnation().compareTo(peer.request.incarnation());
        return byIncarnation < 0 || (byIncarnation == 0 && request.sequence() < peer.request.sequence());
    }

    public void standInSpoke(LocalObservation.StandInSpoke spoke) {
        for (LocalObservation.StandInSpoke.Acknowledged noted : spoke.peers()) {
            Objects.requireNonNull(get(noted.host())).standInAckNs = noted.atNs();
        }
    }

    /** This host has acknowledged a request that was accepted. */
    public void acknowledged(AckRequest request, long nowNs) {
        PeerView peer = Objects.requireNonNull(get(request.from()));
        peer.ackSentNs = nowNs;
        peer.lastAcked = request;
    }
}
