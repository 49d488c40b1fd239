package io.quorumfence.agent.fencing.core.witness;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.host.HostView;
import io.quorumfence.agent.fencing.core.lease.LeaseView;
import io.quorumfence.agent.fencing.core.network.NetworkView;
import io.quorumfence.agent.fencing.core.replica.RecordView;
import io.quorumfence.model.HostId;
import io.quorumfence.model.LeaseHandover;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the stand-in's handover current (rule 21). Call it at the end of a step. A promise is sent, an epoch is shown
 * and an expiry is lifted only in a later step than the one that decided it, so the handover is always ahead of them.
 */
public final class Briefing {
    /** A stall costs no VM, but the host cannot vote or start one meanwhile. */
    private static final int PATIENCE_LEASES = 2;

    private static final long KILLS_REPORTED_NS = 600_000 * Timing.MILLI;

    private final AgentContext context;
    private final RecordView replica;
    private final HostView local;
    private final LeaseView lease;
    private final Witness witness;

    private @Nullable LocalCommand told;
    private String trouble = "";
    private long killedAgents;

    public Briefing(
            AgentContext context,
            NetworkView peers,
            RecordView replica,
            HostView local,
            LeaseView lease,
            Witness witness) {
        this.context = context;
        this.replica = replica;
        this.local = local;
        this.lease = lease;
        this.witness = witness;
    }

    public void progress(long nowNs, Out out) {
        LocalCommand next = new LocalCommand.BriefStandIn(handover());
        if (!next.equals(told)) {
            told = next;
            out.command(next);
        }
    }

    /** Empty where this agent itself would not renew over the network. */
    private Optional<LeaseHandover> handover() {
        CellRecord record = replica.known().orElse(null);
        boolean renews = record != null && local.isJoined() && !lease.isFrozen() && replica.mayCountPeers();
        if (record == null || !renews || record.gone().contains(context.self()) || !isOn()) {
            return Optional.empty();
        }
        return Optional.of(new LeaseHandover(
                local.requireIncarnation(),
                record.membership(),
                replica.storedEpoch(),
                record.members(),
                record.gone(),
                lease.terms(),
                lease.lengthNs(),
                context.timing().actNs(),
                PATIENCE_LEASES * lease.lengthNs(),
                record.isJoined(context.self(), local.requireIncarnation()),
                witness.binding(),
                !context.isShadow()));
    }

    private boolean isOn() {
        return context.config().reaction().standIn();
    }

    public void checked(String found) {
        trouble = found;
    }

    public void killed(long agents) {
        killedAgents = agents;
    }

    public void addAlerts(long nowNs, List<StandingAlert> alerts) {
        HostId self = context.self();
        if (!trouble().isEmpty()) {
            String text = self + " has no stand-in, so its VMs stop if its agent does: " + trouble;
            alerts.add(new StandingAlert(AlertCode.NO_STAND_IN, self, text));
        }
        if (killedAgents > 1 && nowNs - context.facts().processStartNs() < KILLS_REPORTED_NS) {
            String text = killedAgents + " agents of " + self + " hung in a row, and its stand-in killed them.";
            alerts.add(new StandingAlert(AlertCode.AGENT_HANGS, self, text));
        }
    }

    /** Why no stand-in is ready although one is wanted; empty otherwise. */
    public String trouble() {
        return isOn() ? trouble : "";
    }
}
