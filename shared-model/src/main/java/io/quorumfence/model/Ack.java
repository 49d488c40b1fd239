package io.quorumfence.model;

/**
 * A peer's answer to an {@link AckRequest}. Acknowledgements by a majority of the hosts renew the asker's lease.
 *
 * @param nonce opaque to the receiver, echoed in its next request; the sender's own clock reading
 * @param token with FENCED, the fence claim that binds the sender; otherwise 0, or from a host with the action freeze
 *     the newest record version that it knows or has promised under; between an agent and a stand-in it may name a
 *     {@link #permit}
 */
public record Ack(
        HostId from,
        HostId to,
        long counter,
        long sequence,
        Kind kind,
        long nonce,
        long token,
        long recordVersion,
        int membership) {

    private static final long PERMIT = 1L << 62;

    public static long tokenOfPermit(long permit) {
        return PERMIT + permit;
    }

    /**
     * With ACKNOWLEDGED, a permit that was granted and redeemed in one change, which the stand-in shall give up if it
     * is unused. With ABSTAINED, one that it has given up; the counter is then the stand-in's own. 0 for none.
     */
    public long permit() {
        return token > PERMIT ? token - PERMIT : 0;
    }

    /** False for a stand-in, and for an agent that has not read the record yet. */
    public boolean knowsRecord() {
        return recordVersion > 0;
    }

    /** What the answer says. */
    public enum Kind {
        /** Counts towards the renewal of that round. */
        ACKNOWLEDGED,
        /** The sender must not acknowledge the asker's incarnation, because of a fence claim on it. */
        FENCED,
        /** The sender may not acknowledge anybody yet (not joined, or another membership). */
        ABSTAINED,
        /** The sender's VMs are frozen. It renews no lease, but may let another frozen host resume (rule 25). */
        FROZEN
    }
}
