package io.quorumfence.config;

import io.quorumfence.model.HostId;
import io.quorumfence.model.PlaneId;
import java.util.Map;
import java.util.Optional;

/**
 * One configured host of the cell; its position in the member list is its host index.
 *
 * @param removed it was taken out of the cell, and is listed for its position alone
 */
public record Member(HostId host, Map<PlaneId, String> addresses, Optional<SshTarget> ssh, boolean removed) {
    public Member {
        addresses = Map.copyOf(addresses);
    }
}
