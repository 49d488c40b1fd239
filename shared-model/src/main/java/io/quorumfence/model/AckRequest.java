package io.quorumfence.model;

/**
 * Asks a peer to help renew the sender's lease. A host sends it to every peer on every network, each round.
 *
 * @param sequence number of the round; only the sender knows when it sent that round
 * @param echo the nonce of the newest acknowledgement the sender has from this peer, 0 if none. Without a recent one
 *     the request is no sign of life, or a host that can only send would block its own failover (rule 19b)
 * @param standIn the sender is the host's stand-in, so its agent is away or stalled
 * @param noVms the stand-in has lately found no VM's process on its host
 * @param votes the sender is a stand-in that gives opinions and promises
 */
public record AckRequest(
        HostId from,
        HostId to,
        Incarnation incarnation,
        HostPhase phase,
        long sequence,
        long echo,
        long recordVersion,
        int membership,
        long epoch,
        Terms terms,
        boolean standIn,
        boolean noVms,
        boolean votes) {}
