package io.quorumfence.coordinator.agents;

import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.AgentRequests;

/**
 * An operator's wish that a host joins a running cell or leaves it.
 *
 * @param off he says that the host is switched off
 */
public record MemberWish(HostId host, boolean add, boolean off, String by, String why) {
    /** As an agent takes it. */
    AgentRequests.Member request() {
        return new AgentRequests.Member(add ? "add" : "remove", by, why, off ? true : null);
    }
}
