package io.quorumfence.agent.core.witness;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.host.HostView;
import io.quorumfence.agent.core.lease.LeaseView;
import io.quorumfence.agent.core.network.NetworkView;
import io.quorumfence.agent.core.replica.RecordView;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.StandInBrief;
import io.quorumfence.model.Terms;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.record.CellRecord;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the stand-in's brief current (rule 21). Call it at the end of a step. A promise is sent, an epoch is shown and
 * an expiry is lifted only in a later step than the one that decided it, so the brief is always ahead of them.
 */
public final class Briefing {
    private final AgentContext context;
    private final NetworkView peers;
    private final RecordView replica;
    private final HostView local;
    private final LeaseView lease;
    private final Witness witness;

    private @Nullable LocalCommand told;
    private String trouble = "";

    public Briefing(
            AgentContext context,
            NetworkView peers,
            RecordView replica,
            HostView local,
            LeaseView lease,
            Witness witness) {
        this.context = context;
        this.peers = peers;
        this.replica = replica;
        this.local = local;
        this.lease = lease;
        this.witness = witness;
    }

    public Briefing copy(
            AgentContext context,
            NetworkView peers,
            RecordView replica,
            HostView local,
            LeaseView lease,
            Witness witness) {
        Briefing twin = new Briefing(context, peers, replica, local, lease, witness);
        twin.told = told;
        twin.trouble = trouble;
        return twin;
    }

    public void progress(long nowNs, Out out) {
        LocalCommand next = new LocalCommand.BriefStandIn(brief(nowNs));
        if (!next.equals(told)) {
            told = next;
            out.command(next);
        }
    }

    /** Empty where this agent itself would not renew over the network. */
    private Optional<StandInBrief> brief(long nowNs) {
        CellRecord record = replica.known().orElse(null);
        boolean renews = record != null && local.isJoined() && replica.mayCountPeers();
        if (record == null || !renews || record.gone().contains(context.self()) || !isOn()) {
            return Optional.empty();
        }
        return Optional.of(new StandInBrief(
                local.requireLife(),
                record.membership(),
                replica.storedEpoch(),
                record.members(),
                record.gone(),
                lease.terms(),
                lease.lengthNs(),
                context.timing().actNs(),
                patienceNs(record, nowNs),
                record.isJoined(context.self(), local.requireLife()),
                witness.binding()));
    }

    /**
     * Two stalls in a row must fit into a lease: this host's, and that of the peers that it then needs. Without a host
     * majority the stand-in could not renew, and in an empty cell it need not. The agent is then left to wake up.
     */
    private long patienceNs(CellRecord record, long nowNs) {
        return lease.hadHostMajority(nowNs) && mayAnyHostHaveVms(record)
                ? Math.max(
                        lease.lengthNs() / 2 - context.timing().beatNs(),
                        2 * context.timing().beatNs())
                : 0;
    }

    private boolean mayAnyHostHaveVms(CellRecord record) {
        return mayHaveVms(lease.terms())
                || peers.all().stream().anyMatch(peer -> {
                    AckRequest heard = peer.request();
                    return heard == null ? RecordView.isPresent(record, peer.host()) : mayHaveVms(heard.terms());
                });
    }

    /** A host that can arm does so before it runs a protected VM. */
    private static boolean mayHaveVms(Terms terms) {
        return terms.armed()
                || !terms.action().isEnforceable()
                || !terms.watchdog().isCounted();
    }

    private boolean isOn() {
        return context.config().reaction().standIn();
    }

    public void checked(String found) {
        trouble = found;
    }

    /** Why no stand-in is ready although one is wanted; empty otherwise. */
    public String trouble() {
        return isOn() ? trouble : "";
    }
}
