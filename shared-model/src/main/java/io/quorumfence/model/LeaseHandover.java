package io.quorumfence.model;

import java.util.List;
import java.util.Set;

/**
 * What an agent leaves for its stand-in, which renews the lease over the network while the agent does not.
 *
 * @param epoch the epoch to publish; never newer than {@code members} and {@code gone}
 * @param leaseNs how long a renewal lasts; never longer than the terms say
 * @param actNs how long after the lease the keeper's expiry is
 * @param patienceNs how long a stalled agent is left alive; 0 for ever
 * @param acknowledges whether this host may acknowledge peers at all
 * @param barred the incarnations that it must not acknowledge
 * @param votes whether it may give opinions and promises; the handover's bytes, which older stand-ins read, leave this
 *     out
 */
public record LeaseHandover(
        Incarnation life,
        int membership,
        long epoch,
        List<HostId> members,
        Set<HostId> gone,
        Terms terms,
        long leaseNs,
        long actNs,
        long patienceNs,
        boolean acknowledges,
        List<Promise> barred,
        boolean votes) {

    public LeaseHandover {
        members = List.copyOf(members);
        barred = List.copyOf(barred);
    }

    /** Whether that host's acknowledgement counts towards a majority. */
    public boolean counts(HostId host) {
        return members.contains(host) && !gone.contains(host);
    }
}
