package io.quorumfence.sim.world;

import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.fencing.core.StatusReport;
import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.detection.FailureDetector;
import io.quorumfence.agent.fencing.core.fencing.Fencing;
import io.quorumfence.agent.fencing.core.lease.Lease;
import io.quorumfence.agent.fencing.core.permit.Permits;
import io.quorumfence.agent.fencing.core.witness.Witness;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.StatusMessage;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/** What only the simulator asks of an agent's state. Changes nothing. */
public final class AgentInsight {
    private AgentInsight() {}

    public static boolean leaseLives(AgentState state, long nowNs) {
        return lease(state).lives(nowNs);
    }

    /** Start of the newest round that renewed by storage, on the host's own clock; empty in a new incarnation. */
    public static OptionalLong storageRenewedNs(AgentState state) {
        long renewedNs = lease(state).status().storageNs();
        return CoreView.of(state).own().isJoined() && renewedNs != Timing.NEVER
                ? OptionalLong.of(renewedNs)
                : OptionalLong.empty();
    }

    /** What the agent's status says of another host. */
    public static StatusMessage.Peer peer(AgentState state, HostId host, long nowNs) {
        return StatusReport.message(state, null, UnaryOperator.identity(), null, nowNs).hosts().stream()
                .filter(StatusMessage.Peer.class::isInstance)
                .map(StatusMessage.Peer.class::cast)
                .filter(peer -> peer.host().equals(host))
                .findAny()
                .orElseThrow();
    }

    /** Whether a late tick would delay nothing: no suspect, no work, no open request, and half of the lease left. */
    static boolean isQuiet(AgentState state, long nowNs) {
        Lease lease = lease(state);
        Fencing fencing = Fields.get(state, "fencing", Fencing.class);
        return lease.lives(nowNs)
                && 2 * (lease.endNs() - nowNs)
                        > Fields.get(state, "context", AgentContext.class)
                                .timing()
                                .selfNs()
                && Fields.get(state, "detector", FailureDetector.class)
                        .suspects()
                        .isEmpty()
                && fencing.isIdle()
                && !fencing.isPowerFencing()
                && !Fields.get(state, "permits", Permits.class).isGateWaiting()
                && Fields.get(Fields.get(state, "witness", Witness.class), "waiting", Map.class)
                        .isEmpty();
    }

    private static Lease lease(AgentState state) {
        return Fields.get(state, "lease", Lease.class);
    }
}
