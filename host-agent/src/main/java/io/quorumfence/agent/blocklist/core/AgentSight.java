package io.quorumfence.agent.blocklist.core;

import io.quorumfence.agent.core.AgentFacts;
import io.quorumfence.agent.core.AgentState;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.record.CellRecord;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the guard needs to know of its agent at one moment.
 *
 * @param joined the counter of the joined incarnation; 0 if there is none
 * @param between whether the host has rebooted or verified its VMs gone, and has not joined since
 * @param renewedNs when the latest round began that renewed the lease; far in the past if none did
 */
public record AgentSight(Optional<CellRecord> record, long joined, boolean between, long renewedNs, Suspects suspects) {
    /**
     * Hosts that are not proven gone yet.
     *
     * @param toBlocklist this agent's open claims on hosts that have lost their leases
     * @param offSinceNs when a trusted fence device reported each host as off
     */
    public record Suspects(Set<FenceToken> toBlocklist, Map<HostId, Long> offSinceNs) {}

    public static AgentSight of(AgentState state) {
        long joined = AgentFacts.isJoined(state)
                ? AgentFacts.life(state).map(Incarnation::counter).orElse(0L)
                : 0;
        return new AgentSight(
                AgentFacts.known(state),
                joined,
                AgentFacts.isBetweenIncarnations(state),
                AgentFacts.renewedNs(state),
                new Suspects(AgentFacts.toBlocklist(state), AgentFacts.reportedOff(state)));
    }
}
