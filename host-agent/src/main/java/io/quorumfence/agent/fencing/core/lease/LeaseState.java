package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.StartupFacts;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.host.HostView;
import io.quorumfence.agent.fencing.core.host.InventoryView;
import io.quorumfence.agent.fencing.core.host.WatchdogStatus;
import io.quorumfence.agent.fencing.core.network.NetworkView;
import io.quorumfence.agent.fencing.core.reaction.SelfFencePolicy;
import io.quorumfence.agent.fencing.core.replica.RecordView;
import io.quorumfence.agent.fencing.core.storage.WorkerStates;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedIncarnations;
import java.util.Optional;

/** The state of {@link Lease}, and the components that this package uses. */
public final class LeaseState {
    final CellConfig config;
    final Timing timing;
    final StartupFacts facts;
    final AgentContext context;
    final WorkerStates workers;
    final NetworkView peers;
    final RecordView replica;
    final HostView local;
    final WatchdogStatus watchdog;
    final InventoryView inventory;
    final SelfFencePolicy policy;

    final Renewals renewals = new Renewals();
    final Arming arming = new Arming();
    IdlePromise idle = new IdlePromise();
    final Hold hold = new Hold();
    final LongLease longLease = new LongLease();
    final Freeze freeze = new Freeze();
    final BesideStandIn standIn = new BesideStandIn();
    /** Numbers beats and rounds together. */
    long sequence;

    boolean leaseLossTold;
    /** The mark of the lease's way to its end that was told, in percent. */
    int leaseWarned;

    /**
     * The last process of this boot knew a record with other members or storages, or one that this incarnation is not
     * in: somebody may speak to this host where it does not look any more.
     */
    boolean isMisled;

    public LeaseState(
            AgentContext context,
            WorkerStates workers,
            NetworkView peers,
            RecordView replica,
            HostView local,
            WatchdogStatus watchdog,
            InventoryView inventory,
            SelfFencePolicy policy) {
        config = context.config();
        timing = context.timing();
        facts = context.facts();
        this.context = context;
        this.workers = workers;
        this.peers = peers;
        this.replica = replica;
        this.local = local;
        this.watchdog = watchdog;
        this.inventory = inventory;
        this.policy = policy;
    }

    HostId self() {
        return context.self();
    }

    /** Readers date a beat by how far its sequence is beyond that of a request (rule 2). */
    long nextSequence(long nowNs) {
        sequence = Math.max(sequence + 1, nowNs);
        return sequence;
    }

    Optional<CellRecord> record() {
        return replica.known();
    }

    /** The lease's length in force. */
    long selfNs() {
        return idle.limit(timing.selfNs());
    }

    long leaseEndNs() {
        return Math.max(renewals.lastRenewalNs() + selfNs(), Math.max(hold.endNs(), longLease.endNs(this)));
    }

    /** Whether the ordinary lease has been renewed so recently that the host can do without a longer one. */
    boolean renews(long nowNs) {
        return nowNs - Math.max(renewals.storageNs, renewals.networkNs) < selfNs() / 2;
    }

    /** Whether so many of the counted hosts have ended that the others are no majority. */
    boolean isAlone() {
        CellRecord record = record().orElse(null);
        return record != null && !Rounds.isMajority(self(), record, host -> !EndedIncarnations.isEnded(record, host));
    }

    /** Whether this incarnation waits for a {@link ResumeRound}. Nothing else renews its lease. */
    boolean isFrozen() {
        return freeze.hasBegun() && local.isJoined();
    }

    boolean leaseLives(long nowNs) {
        return local.isJoined() && nowNs < leaseEndNs();
    }
}
