package io.quorumfence.agent.fencing.core.detection;

import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ShownTerms;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lets fencing and permits read which hosts are suspected and why, to decide whether to act against one. */
public interface DetectorView {
    boolean isSuspected(HostId host);

    /** Whether the host is no suspect yet, but has been silent everywhere for half of the time. */
    boolean isNearlySuspected(HostId host, long nowNs);

    /**
     * Whether reads on a majority of slow storages have ended a suspicion time after the host's last beat began, and
     * show no later one. Slow storage delivers a beat late, and that delay then does not put off the suspicion.
     */
    boolean isBeatOverdue(HostId host, Incarnation incarnation);

    /** In the order in which they were suspected. */
    Set<HostId> suspects();

    /** Since when the host is suspected; null when it is not. */
    @Nullable
    Long suspectedSinceNs(HostId host);

    /** The longer of this host's suspicion time and the one that the other published, as it may be slow (rule 16). */
    long suspectNs(HostId host);

    /**
     * Time since a request of the host counted as seen on any network, or was acknowledged (rule 16: a host that
     * restarts echoes nothing yet, and lives); at most as long as its incarnation was watched.
     */
    long networkAge(HostId host, long nowNs);

    /** Time since any worker showed a change of this incarnation; a worker that never did says nothing. */
    long storageAge(HostId host, Incarnation incarnation, long nowNs);

    /** Whether this very incarnation recently gave a sign of life by storage or network. Being new here is none. */
    boolean isSeen(HostId host, Incarnation incarnation, long nowNs);

    /** Whether the view of a majority of workers is proven alive: only then their silence counts. */
    boolean seesWell(HostId host, long nowNs);

    /** What this host was shown of the terms of this incarnation; empty when nobody ever saw them. */
    Optional<ShownTerms> terms(HostId host, Incarnation incarnation);

    /** Whether the host was last heard through its stand-in, which uses no storage and gives no opinion. */
    boolean hasNoAgent(HostId host);
}
