package io.quorumfence.agent.core.detection;

import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ShownTerms;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Read access to the suspicions, and to the signs of life behind them. */
public interface DetectorView {
    boolean isSuspected(HostId host);

    /** In the order in which they were suspected. */
    Set<HostId> suspects();

    /** Since when the host is suspected; null when it is not. */
    @Nullable
    Long suspectedSinceNs(HostId host);

    /** Rule 16: the longer of the observer's own time and the one the host published, on either plane. */
    long suspectNs(HostId host);

    /**
     * Time since a request of the host counted as seen on any plane, or was acknowledged (rule 16: a host that restarts
     * echoes nothing yet, and lives); at most as long as its life was watched.
     */
    long networkAge(HostId host, long nowNs);

    /** Time since any lane showed a change of this life; a lane that never did says nothing. */
    long storageAge(HostId host, Incarnation life, long nowNs);

    /** Whether this very life gave a sign on either plane not long ago; that it is new to this host is none. */
    boolean isSeen(HostId host, Incarnation life, long nowNs);

    /** Whether the view of a majority of lanes is proven alive: only then their silence counts. */
    boolean seesWell(HostId host, long nowNs);

    /** What this host was shown of the terms of this life; empty when nobody ever saw them. */
    Optional<ShownTerms> terms(HostId host, Incarnation life);

    /** Whether the host was last heard through its stand-in, which uses no storage and gives no opinion. */
    boolean hasNoAgent(HostId host);
}
