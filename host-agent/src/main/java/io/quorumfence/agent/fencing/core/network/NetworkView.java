package io.quorumfence.agent.fencing.core.network;

import io.quorumfence.model.HostId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lets components read what the peers last sent, to decide on suspicions and on renewals of the lease. */
public interface NetworkView {
    /** In the order of the configuration. */
    List<PeerView> all();

    List<HostId> hosts();

    boolean contains(HostId host);

    /** Null for this host and for a host that is not a member. */
    @Nullable
    PeerView get(HostId host);
}
