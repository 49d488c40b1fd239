package io.quorumfence.agent.fencing.core.network;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PlaneId;
import org.jspecify.annotations.Nullable;

/** One peer's last datagrams, on which suspicions and lease renewals rest. Only {@link Peers} changes it. */
public final class PeerView {
    private static final int NONCES_KEPT = 16;

    final HostId host;
    /** Newest request of the newest incarnation. */
    @Nullable
    AckRequest request;
    /** When that request first arrived. */
    long requestNs = Timing.NEVER;

    /** Last request that counts as seen (joined, echoing a recent acknowledgement of ours), by network. */
    final PlaneTimes seenNs = new PlaneTimes();
    /** When this process last acknowledged the incarnation of {@link #request}. */
    long ackSentNs = Timing.NEVER;
    /** Weakest terms of the requests it acknowledged. */
    @Nullable
    AckRequest lastAcked;
    /** Last acknowledgement that came from the peer, by network: proof that it is reached. */
    final PlaneTimes ackFromNs = new PlaneTimes();
    /** Nonce of the newest acknowledgement from the peer, echoed back to it. */
    long nonce;

    /** When its agent last sent a request; before the first, when its stand-in first did. */
    long agentHeardNs = Timing.NEVER;

    /** When this host's stand-in last acknowledged any incarnation of the peer. */
    long standInAckNs = Timing.NEVER;

    /** The nonces of this process's last answers to the peer, the newest first. Replaced at each change. */
    private long[] ownNonces = new long[NONCES_KEPT];

    private long echoedNs = Timing.NEVER;

    PeerView(HostId host) {
        this.host = host;
    }

    /** Notes a request, whose answer has the time as its nonce. */
    void answering(long echo, long nowNs) {
        for (long own : ownNonces) {
            if (own == echo && echo > 0) {
                echoedNs = Math.max(echoedNs, echo);
            }
        }
        long[] next = new long[NONCES_KEPT];
        System.arraycopy(ownNonces, 0, next, 1, NONCES_KEPT - 1);
        next[0] = nowNs;
        ownNonces = next;
    }

    /**
     * When this process sent the newest answer that the peer has echoed. {@link #lastSeenNs} is less strict: a delayed
     * echo from this host's previous boot can look recent.
     */
    public long echoedNs() {
        return echoedNs;
    }

    public long lastSeenNs() {
        return seenNs.newest();
    }

    /** When the peer's present incarnation last counted as seen, or was acknowledged. */
    public long lastSignNs() {
        return Math.max(acknowledgedNs(), lastSeenNs());
    }

    public long lastAckFromNs() {
        return ackFromNs.newest();
    }

    /** Whether its newest request came from its stand-in. */
    public boolean isStandIn() {
        return request != null && request.standIn();
    }

    public long agentHeardNs() {
        return agentHeardNs;
    }

    public HostId host() {
        return host;
    }

    public @Nullable AckRequest request() {
        return request;
    }

    public @Nullable AckRequest lastAcked() {
        return lastAcked;
    }

    /** When this process, or the stand-in beside it, last acknowledged the peer. */
    public long acknowledgedNs() {
        return Math.max(ackSentNs, standInAckNs);
    }

    public long ackSentNs() {
        return ackSentNs;
    }

    public long nonce() {
        return nonce;
    }

    public long seenNs(PlaneId plane) {
        return seenNs.on(plane);
    }
}
