package io.quorumfence.agent.fencing.core.detection;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.host.HostView;
import io.quorumfence.agent.fencing.core.lease.LeaseView;
import io.quorumfence.agent.fencing.core.network.NetworkView;
import io.quorumfence.agent.fencing.core.network.PeerView;
import io.quorumfence.agent.fencing.core.replica.RecordView;
import io.quorumfence.model.HostId;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedIncarnations;
import java.util.Optional;

/**
 * Whether this host is fit to judge a suspect. A host that is cut off itself finds everybody silent. In both methods
 * {@code confirmedDead} says that an operator or a trusted fence device has confirmed the death of the suspect.
 */
public final class Fitness {
    private final AgentContext context;
    private final NetworkView peers;
    private final RecordView replica;
    private final HostView local;
    private final LeaseView lease;
    private final DetectorView detector;

    public Fitness(
            AgentContext context,
            NetworkView peers,
            RecordView replica,
            HostView local,
            LeaseView lease,
            DetectorView detector) {
        this.context = context;
        this.peers = peers;
        this.replica = replica;
        this.local = local;
        this.lease = lease;
        this.detector = detector;
    }

    /** Why this host may not act against the suspect now; empty when it may. */
    public Optional<String> unfit(HostId suspect, boolean confirmedDead, long nowNs) {
        Optional<String> mute = unfitToWitness(suspect, confirmedDead, nowNs);
        if (mute.isPresent()) {
            return mute;
        }
        boolean claimed = replica.known()
                .orElseThrow()
                .standingClaimOn(context.self(), local.requireIncarnation())
                .isPresent();
        if (claimed || lease.isHeld()) {
            return Optional.of("it is being fenced itself");
        }
        return detector.seesWell(suspect, nowNs)
                ? Optional.empty()
                : Optional.of("its own reads of the storages are not up to date");
    }

    /**
     * Why this host's word on the suspect does not count; empty when it does. It need not see the storages: that they
     * show nothing of the suspect is for the claimer to know. Nor does it matter who has claimed this host, which may
     * not have heard that the claim is over (decision 0200).
     */
    public Optional<String> unfitToWitness(HostId suspect, boolean confirmedDead, long nowNs) {
        if (!lease.lives(nowNs) || !replica.isRead()) {
            return Optional.of("it has no lease itself");
        }
        if (!confirmedDead && lease.awaitsReturnOf(suspect, nowNs)) {
            return Optional.of("after an outage it waits a minute for peers that may be frozen");
        }
        CellRecord record = replica.known().orElseThrow();
        long window = detector.suspectNs(suspect);
        int others = 0;
        int reached = 0;
        for (PeerView peer : peers.all()) {
            boolean there =
                    RecordView.isPresent(record, peer.host()) && !EndedIncarnations.isEnded(record, peer.host());
            if (there && !peer.host().equals(suspect) && !(confirmedDead && isExcused(suspect, peer.host()))) {
                others++;
                reached += nowNs - peer.lastAckFromNs() <= window ? 1 : 0;
            }
        }
        return 2 * reached >= others
                ? Optional.empty()
                : Optional.of("it reaches only " + reached + " of " + others + " other hosts");
    }

    /** Whether another host need not agree about a suspect that was confirmed dead: it is silent, or has no agent. */
    public boolean isExcused(HostId suspect, HostId other) {
        return !other.equals(suspect) && (detector.isSuspected(other) || detector.hasNoAgent(other));
    }
}
