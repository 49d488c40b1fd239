package io.quorumfence.model;

import java.util.Optional;

/**
 * One heartbeat in the host's own slot of a quorum storage. Writing it renews the lease, and shows peers a live host.
 *
 * @param sequence grows with every beat of one incarnation; only a change of (incarnation, sequence) is evidence
 * @param recordVersion the newest decided record version this host has applied
 * @param membership version of the member and storage lists the host counts with (rule 14)
 * @param epoch version of the set of gone hosts the host counts with (rule 15, decision 0003)
 * @param obeyed the fence claim whose order to stop the VMs this incarnation has obeyed (poison pill): its lease has
 *     expired for good, every protected VM was then verified gone, and nothing was in flight. Only a beat in the phase
 *     {@code LATCHED} may have one
 */
public record Beat(
        HostId host,
        Incarnation incarnation,
        HostPhase phase,
        long sequence,
        long recordVersion,
        int membership,
        long epoch,
        Terms terms,
        VmList vms,
        Optional<FenceToken> obeyed) {
    public Beat {
        if (obeyed.isPresent() && phase != HostPhase.LATCHED) {
            throw new IllegalArgumentException("a beat at " + phase + " cannot have obeyed claim " + obeyed.get());
        }
    }

    /** Whether this beat is newer than the other; an older one that lands late is no sign of life (rule 2). */
    public boolean isNewerThan(Beat other) {
        int byIncarnation = incarnation.compareTo(other.incarnation);
        return byIncarnation > 0 || (byIncarnation == 0 && sequence > other.sequence);
    }
}
