package io.quorumfence.model;

/**
 * "Acknowledge me": sent to every peer on every plane, each round.
 *
 * @param sequence number of the round; the round's send time is the sender's own secret
 * @param echo the nonce of the newest acknowledgement the sender has from this peer, 0 if none: only an echo of a
 *     recent one makes the request count as seen (rule 19b)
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
