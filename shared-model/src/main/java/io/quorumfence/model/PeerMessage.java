package io.quorumfence.model;

import java.util.List;
import java.util.Optional;

/** A datagram between hosts that renews no lease, such as a question to a stand-in or a request to join. */
public sealed interface PeerMessage {
    HostId from();

    HostId to();

    /**
     * Asks a stand-in for its opinion of a suspect, or for its promise.
     *
     * @param echo the sequence of the stand-in's newest request; it ignores an old question
     * @param askedNs the asker's clock, which the vote repeats
     * @param silenceNs for how long the stand-in must have heard nothing of the suspect
     * @param token the fence claim to promise for; empty for an opinion
     * @param recordVersion a version of the record that has this claim
     */
    record Question(
            HostId from,
            HostId to,
            long echo,
            long askedNs,
            HostId suspect,
            long counter,
            long silenceNs,
            Optional<FenceToken> token,
            long recordVersion)
            implements PeerMessage {}

    /**
     * A stand-in's answer to a {@link Question}. SILENT with a token is a promise.
     *
     * @param ageNs for so long its host has not acknowledged the suspect
     */
    record Vote(
            HostId from,
            HostId to,
            long askedNs,
            HostId suspect,
            Optional<FenceToken> token,
            Opinion opinion,
            long ageNs)
            implements PeerMessage {}

    /**
     * Tells a stand-in which hosts a later epoch counts beside its own.
     *
     * @param counter of the stand-in's incarnation
     * @param counted for each member but the stand-in's host, in the order of the record
     */
    record Count(HostId from, HostId to, long counter, int membership, long epoch, List<Boolean> counted)
            implements PeerMessage {
        public Count {
            counted = List.copyOf(counted);
        }
    }

    /**
     * Asks a peer to include the sender's join in its next change of the record.
     *
     * @param replaces the counter of the sender's entry in the record, 0 for none; the request is void on any other
     */
    record JoinRequest(HostId from, HostId to, Incarnation life, long replaces, int membership)
            implements PeerMessage {}

    /**
     * A stand-in's report of the VMs whose entries in the catalog are outdated. It goes only to peers whose requests
     * ask for it, and recovery takes it, not the fencing core.
     *
     * @param words as the host's last agent has left them in its watch list
     */
    record Changes(HostId from, HostId to, List<String> words) implements PeerMessage {
        public Changes {
            words = List.copyOf(words);
        }
    }
}
