package io.quorumfence.agent.core.lease;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.StartupFacts;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.host.HostView;
import io.quorumfence.agent.core.host.InventoryView;
import io.quorumfence.agent.core.host.WatchdogStatus;
import io.quorumfence.agent.core.network.NetworkView;
import io.quorumfence.agent.core.reaction.SelfFencePolicy;
import io.quorumfence.agent.core.replica.RecordView;
import io.quorumfence.agent.core.storage.StorageLanes;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedLives;
import java.util.Optional;

/** The state of {@link Lease}, and the components that this package uses. */
final class LeaseState {
    final CellConfig config;
    final Timing timing;
    final StartupFacts facts;
    final AgentContext context;
    final StorageLanes lanes;
    final NetworkView peers;
    final RecordView replica;
    final HostView local;
    final WatchdogStatus watchdog;
    final InventoryView inventory;
    final SelfFencePolicy policy;

    Renewals renewals = new Renewals();
    Arming arming = new Arming();
    IdlePromise idle = new IdlePromise();
    Hold hold = new Hold();
    LongLease longLease = new LongLease();
    Freeze freeze = new Freeze();
    BesideStandIn standIn = new BesideStandIn();
    /** Numbers beats and rounds together. */
    long sequence;

    boolean leaseLossTold;
    /** The mark of the lease's way to its end that was told, in percent. */
    int leaseWarned;

    /**
     * The last process of this boot knew a record with other members or storages, or one that this life is not in:
     * somebody may speak to this host where it does not look any more.
     */
    boolean isMisled;

    LeaseState(
            AgentContext context,
            StorageLanes lanes,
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
        this.lanes = lanes;
        this.peers = peers;
        this.replica = replica;
        this.local = local;
        this.watchdog = watchdog;
        this.inventory = inventory;
        this.policy = policy;
    }

    /** Fills a new state with a copy of this one. */
    LeaseState copyTo(LeaseState twin) {
        twin.renewals = renewals.copy();
        twin.arming = arming.copy();
        twin.idle = idle.copy();
        twin.hold = hold.copy();
        twin.longLease = longLease.copy();
        twin.freeze = freeze.copy();
        twin.sequence = sequence;
        twin.standIn = standIn.copy();
        twin.leaseLossTold = leaseLossTold;
        twin.leaseWarned = leaseWarned;
        twin.isMisled = isMisled;
        return twin;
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
        return record != null && !Rounds.isMajority(self(), record, host -> !EndedLives.isEnded(record, host));
    }

    /** Whether this incarnation waits for a {@link ResumeRound}. Nothing else renews its lease. */
    boolean isFrozen() {
        return freeze.hasBegun() && local.isJoined();
    }

    boolean leaseLives(long nowNs) {
        return local.isJoined() && nowNs < leaseEndNs();
    }
}
