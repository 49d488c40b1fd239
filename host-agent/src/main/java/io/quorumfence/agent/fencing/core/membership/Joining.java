package io.quorumfence.agent.fencing.core.membership;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StartupFacts;
import io.quorumfence.agent.fencing.core.fencing.FencingView;
import io.quorumfence.agent.fencing.core.host.LocalHost;
import io.quorumfence.agent.fencing.core.host.Quarantine;
import io.quorumfence.agent.fencing.core.lease.Lease;
import io.quorumfence.agent.fencing.core.network.NetworkView;
import io.quorumfence.agent.fencing.core.reaction.SelfFencePolicy;
import io.quorumfence.agent.fencing.core.replica.RecordClient;
import io.quorumfence.agent.fencing.core.selffence.LeaseExpiry;
import io.quorumfence.agent.fencing.core.selffence.Pill;
import io.quorumfence.agent.fencing.core.storage.StorageView;
import io.quorumfence.agent.fencing.core.witness.Witness;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.RegisterOutcome;
import java.util.Optional;

/**
 * Begins an incarnation: reads the cell record, takes the next counter, and has the join decided. A host whose lease
 * has expired for good joins again only after its protected VMs are verified gone. After a boot the storage workers
 * first wait the flight time, so that the previous kernel's writes land before the new ones.
 */
public final class Joining {
    private final StartupFacts facts;
    private final AgentContext context;
    private final RecordClient replica;
    private final LocalHost local;
    private final Quarantine quarantine;
    private final SelfFencePolicy policy;
    private final Lease lease;
    private final Witness witness;
    private final FencingView fencing;
    private final LeaseExpiry leaseExpiry;
    private final Pill pill;
    private final Membership membership;
    private final JoinRequests requests;

    private boolean joinAsked;

    public Joining(
            AgentContext context,
            RecordClient replica,
            LocalHost local,
            Quarantine quarantine,
            SelfFencePolicy policy,
            Lease lease,
            Witness witness,
            FencingView fencing,
            LeaseExpiry leaseExpiry,
            Pill pill,
            Membership membership) {
        facts = context.facts();
        this.context = context;
        this.replica = replica;
        this.local = local;
        this.quarantine = quarantine;
        this.policy = policy;
        this.lease = lease;
        this.witness = witness;
        this.fencing = fencing;
        this.leaseExpiry = leaseExpiry;
        this.pill = pill;
        this.membership = membership;
        requests = new JoinRequests(context, replica);
    }

    public void progress(long nowNs, Out out) {

        if (joinAsked || !replica.isRead() || replica.known().isEmpty()) {
            return;
        }
        CellRecord record = replica.known().get();
        boolean fresh = local.phase() == HostPhase.JOINING;
        boolean cleared = leaseExpiry.isCleared() && pill.hasTakenLeave();
        if ((fresh || cleared) && fencing.allowsJoin(record, nowNs)) {
            if (membership.isToLeave(record)) {
                membership.takeLeave(record, nowNs);
            } else if (membership.unaware(record).isEmpty()) {
                begin(record, nowNs, out);
            }
        }
    }

    /** Tells the peers of a join that takes long, and forgets their old requests. */
    public void shareRequest(StorageView workers, NetworkView peers, long nowNs, Out out) {
        requests.progress(
                joinAsked ? Optional.of(local.requireIncarnation()) : Optional.empty(), workers, peers, nowNs, out);
    }

    public void requestArrived(PeerMessage.JoinRequest request, long nowNs) {
        requests.arrived(request, nowNs);
    }

    private void begin(CellRecord record, long nowNs, Out out) {
        long known = record.host(context.self())
                .map(HostEntry::incarnation)
                .map(Incarnation::counter)
                .orElse(0L);
        long stored = facts.stored().map(Incarnation::counter).orElse(0L);
        long own = local.incarnation() == null ? 0 : local.incarnation().counter();
        long counter = Math.max(Math.max(known, stored), Math.max(own, facts.latchedCounter())) + 1;
        Incarnation next = new Incarnation(counter, facts.bootId());
        quarantine.begins(record, out);
        local.beginJoin(next);
        joinAsked = true;
        lease.reset();
        policy.latched(false);
        out.command(new LocalCommand.StoreIncarnation(next, false));
        out.event(new JournalEvent.AgentStarted(context.self(), next, false));
        replica.submit(new RecordChange.Join(context.self(), next), new JoinWanted(), nowNs);
    }

    public void joined(CellRecord record, long nowNs, Out out) {
        joinAsked = false;
        local.joinDecided();
        lease.begin(nowNs);
        Incarnation incarnation = local.requireIncarnation();
        out.event(new JournalEvent.HostJoined(context.self(), incarnation, record.version()));
        quarantine.joined(record, out); // first: the rest tells the next process that this incarnation has joined
        out.command(new LocalCommand.SetExpiry(incarnation.counter(), LocalCommand.NO_EXPIRY, lease.endNs()));
        witness.joined(record, out);
        out.command(new LocalCommand.StoreIncarnation(incarnation, true));
    }

    public void refused(RegisterOutcome.Refused refused, Out out) {
        joinAsked = false;
        local.joinRefused();
        out.event(new JournalEvent.RequestRefused("join", refused.code(), refused.detail()));
    }
}
