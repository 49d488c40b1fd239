package io.quorumfence.agent.core;

import io.quorumfence.agent.core.alert.Alerting;
import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.detection.FailureDetector;
import io.quorumfence.agent.core.detection.Fitness;
import io.quorumfence.agent.core.disk.VmDisks;
import io.quorumfence.agent.core.fencing.Fencing;
import io.quorumfence.agent.core.host.LocalHost;
import io.quorumfence.agent.core.host.Quarantine;
import io.quorumfence.agent.core.host.StartBarriers;
import io.quorumfence.agent.core.host.VmInventory;
import io.quorumfence.agent.core.host.WatchdogStatus;
import io.quorumfence.agent.core.lease.ArmingDemand;
import io.quorumfence.agent.core.lease.Lease;
import io.quorumfence.agent.core.membership.Joining;
import io.quorumfence.agent.core.membership.Membership;
import io.quorumfence.agent.core.membership.StorageChange;
import io.quorumfence.agent.core.network.Peers;
import io.quorumfence.agent.core.permit.Permits;
import io.quorumfence.agent.core.reaction.SelfFencePolicy;
import io.quorumfence.agent.core.replica.BallotIo;
import io.quorumfence.agent.core.replica.RecordReplica;
import io.quorumfence.agent.core.selffence.Latch;
import io.quorumfence.agent.core.selffence.Pill;
import io.quorumfence.agent.core.storage.StorageLanes;
import io.quorumfence.agent.core.vmclass.VmClasses;
import io.quorumfence.agent.core.witness.Acknowledging;
import io.quorumfence.agent.core.witness.Briefing;
import io.quorumfence.agent.core.witness.IgnoredStandIns;
import io.quorumfence.agent.core.witness.Witness;
import io.quorumfence.config.CellConfig;

/**
 * The components of the agent's core, from the lowest layer up. Each owns its state, and is given the lower ones that
 * it uses. A step works on a {@link #copy()} and hands it out as the next state; nobody writes to a state that was
 * handed out, so readers on any thread may keep one.
 */
public final class AgentState {
    final AgentContext context;
    final StorageLanes lanes;
    final Peers peers;
    final RecordReplica replica;
    final BallotIo ballots;
    final LocalHost local;
    final WatchdogStatus watchdog;
    final VmInventory inventory;
    final StartBarriers barriers;
    final Quarantine quarantine;
    final SelfFencePolicy policy;
    final Lease lease;
    final FailureDetector detector;
    final Fitness fitness;
    final Witness witness;
    final Acknowledging acknowledging;
    final Briefing briefing;
    final IgnoredStandIns standIns;
    final Fencing fencing;
    final VmDisks disks;
    final Permits permits;
    final VmClasses classes;
    final Latch latch;
    final Pill pill;
    final Membership membership;
    final Joining joining;
    final StorageChange storageChange;
    final Alerting alerting;

    /** The state of a process that has just started. */
    public AgentState(CellConfig config, BootFacts facts) {
        context = new AgentContext(config, facts);
        lanes = StorageLanes.start(context);
        peers = new Peers(context);
        replica = RecordReplica.start(context, lanes, peers);
        ballots = new BallotIo(context, lanes, replica);
        local = LocalHost.start(context);
        watchdog = new WatchdogStatus(context);
        inventory = new VmInventory(lanes, replica);
        barriers = StartBarriers.start(context);
        quarantine = new Quarantine(context, local, barriers);
        policy = SelfFencePolicy.start(context, local, inventory);
        lease = Lease.start(context, lanes, peers, replica, local, watchdog, inventory, policy);
        detector = FailureDetector.start(context, lanes, peers, replica);
        fitness = new Fitness(context, peers, replica, local, lease, detector);
        witness = Witness.start(context, lanes, peers, replica, local, detector, fitness);
        acknowledging = new Acknowledging(context, peers, replica, local, lease, witness);
        standIns = new IgnoredStandIns(context, lanes, peers, replica, lease, detector);
        briefing = new Briefing(context, peers, replica, local, lease, witness);
        fencing = Fencing.start(context, lanes, peers, replica, local, policy, lease, detector, fitness, witness);
        disks = VmDisks.start(context, lanes, replica, inventory, barriers, policy, lease);
        permits = Permits.start(
                context,
                lanes,
                replica,
                local,
                inventory,
                barriers,
                quarantine,
                policy,
                lease,
                detector,
                fencing,
                disks);
        classes = VmClasses.start(context, replica, local, inventory, lease);
        latch = new Latch(context, lanes, replica, local, inventory, policy, lease, fencing, disks, permits);
        pill = new Pill(context, lanes, replica, local, inventory, permits, latch);
        membership = new Membership(context, lanes, replica, local, inventory, lease, fencing, permits, latch);
        joining = new Joining(
                context, replica, local, quarantine, policy, lease, witness, fencing, latch, pill, membership);
        storageChange = new StorageChange(context, lanes, replica, lease, detector);
        alerting = new Alerting(policy);
    }

    private AgentState(AgentState from) {
        context = from.context.copy();
        lanes = from.lanes.copy(context);
        peers = from.peers.copy();
        replica = from.replica.copy(context, lanes, peers);
        ballots = from.ballots.copy(context, lanes, replica);
        local = from.local.copy(context);
        watchdog = from.watchdog.copy(context);
        inventory = from.inventory.copy(lanes, replica);
        barriers = from.barriers.copy(context);
        quarantine = from.quarantine.copy(context, local, barriers);
        policy = from.policy.copy(context, local, inventory);
        lease = from.lease.copy(context, lanes, peers, replica, local, watchdog, inventory, policy);
        detector = from.detector.copy(context, lanes, peers, replica);
        fitness = new Fitness(context, peers, replica, local, lease, detector);
        witness = from.witness.copy(context, lanes, peers, replica, local, detector, fitness);
        acknowledging = new Acknowledging(context, peers, replica, local, lease, witness);
        standIns = new IgnoredStandIns(context, lanes, peers, replica, lease, detector);
        standIns.copyFrom(from.standIns);
        briefing = from.briefing.copy(context, peers, replica, local, lease, witness);
        fencing = from.fencing.copy(context, lanes, peers, replica, local, policy, lease, detector, fitness, witness);
        disks = from.disks.copy(context, lanes, replica, inventory, barriers, policy, lease);
        permits = from.permits.copy(
                context,
                lanes,
                replica,
                local,
                inventory,
                barriers,
                quarantine,
                policy,
                lease,
                detector,
                fencing,
                disks);
        classes = from.classes.copy(context, replica, local, inventory, lease);
        latch = from.latch.copy(context, lanes, replica, local, inventory, policy, lease, fencing, disks, permits);
        pill = from.pill.copy(context, lanes, replica, local, inventory, permits, latch);
        membership = from.membership.copy(context, lanes, replica, local, inventory, lease, fencing, permits, latch);
        joining = from.joining.copy(
                context, replica, local, quarantine, policy, lease, witness, fencing, latch, pill, membership);
        storageChange = from.storageChange.copy(context, lanes, replica, lease, detector);
        alerting = from.alerting.copy(policy);
    }

    AgentState copy() {
        return new AgentState(this);
    }

    /** What the higher components need the watchdog armed for. */
    ArmingDemand armingDemand() {
        return new ArmingDemand(permits.needsArming(), disks.holdsWrites(), fencing.isPowerFencing());
    }
}
