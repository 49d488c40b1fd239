package io.quorumfence.agent.core.membership;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.StartupFacts;
import io.quorumfence.agent.core.fencing.FencingView;
import io.quorumfence.agent.core.host.LocalHost;
import io.quorumfence.agent.core.host.Quarantine;
import io.quorumfence.agent.core.lease.Lease;
import io.quorumfence.agent.core.network.NetworkView;
import io.quorumfence.agent.core.reaction.SelfFencePolicy;
import io.quorumfence.agent.core.replica.RecordClient;
import io.quorumfence.agent.core.selffence.Latch;
import io.quorumfence.agent.core.selffence.Pill;
import io.quorumfence.agent.core.storage.StorageView;
import io.quorumfence.agent.core.witness.Witness;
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
 * How a life begins: read the record, take the next number, decide JOINED. A latched host joins anew only after its
 * protected VMs are verified gone; a rebooted one only T_flight after its boot (H8), which the lanes wait for.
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
    private final Latch latch;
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
            Latch latch,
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
        this.latch = latch;
        this.pill = pill;
        this.membership = membership;
        requests = new JoinRequests(context, replica);
    }

    public Joining copy(
            AgentContext context,
            RecordClient replica,
            LocalHost local,
            Quarantine quarantine,
            SelfFencePolicy policy,
            Lease lease,
            Witness witness,
            FencingView fencing,
            Latch latch,
            Pill pill,
            Membership membership) {
        Joining twin = new Joining(
                context, replica, local, quarantine, policy, lease, witness, fencing, latch, pill, membership);
        twin.joinAsked = joinAsked;
        twin.requests.copyFrom(requests);
        return twin;
    }

    public void progress(long nowNs, Out out) {

        if (joinAsked || !replica.isRead() || replica.known().isEmpty()) {
            return;
        }
        CellRecord record = replica.known().get();
        boolean fresh = local.phase() == HostPhase.JOINING;
        boolean cleared = latch.isCleared() && pill.hasTakenLeave();
        if ((fresh || cleared) && fencing.allowsJoin(record, nowNs)) {
            if (membership.isToLeave(record)) {
                membership.takeLeave(record, nowNs);
            } else if (membership.unaware(record).isEmpty()) {
                begin(record, nowNs, out);
            }
        }
    }

    /** Tells the peers of a join that takes long, and forgets their old requests. */
    public void shareRequest(StorageView lanes, NetworkView peers, long nowNs, Out out) {
        requests.progress(joinAsked ? Optional.of(local.requireLife()) : Optional.empty(), lanes, peers, nowNs, out);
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
        long own = local.life() == null ? 0 : local.life().counter();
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
        Incarnation life = local.requireLife();
        out.event(new JournalEvent.HostJoined(context.self(), life, record.version()));
        quarantine.joined(record, out); // first: the rest tells the next process that this life has joined
        out.command(new LocalCommand.SetExpiry(life.counter(), LocalCommand.NO_EXPIRY, lease.endNs()));
        witness.joined(record, out);
        out.command(new LocalCommand.StoreIncarnation(life, true));
    }

    public void refused(RegisterOutcome.Refused refused, Out out) {
        joinAsked = false;
        local.joinRefused();
        out.event(new JournalEvent.RequestRefused("join", refused.code(), refused.detail()));
    }
}
