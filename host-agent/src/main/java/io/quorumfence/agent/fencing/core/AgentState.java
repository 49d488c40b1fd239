package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.alert.Alerting;
import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.detection.FailureDetector;
import io.quorumfence.agent.fencing.core.detection.Fitness;
import io.quorumfence.agent.fencing.core.disk.DiskState;
import io.quorumfence.agent.fencing.core.disk.VmDisks;
import io.quorumfence.agent.fencing.core.fencing.Fencing;
import io.quorumfence.agent.fencing.core.fencing.FencingContext;
import io.quorumfence.agent.fencing.core.host.LocalHost;
import io.quorumfence.agent.fencing.core.host.Quarantine;
import io.quorumfence.agent.fencing.core.host.StartBarriers;
import io.quorumfence.agent.fencing.core.host.VmInventory;
import io.quorumfence.agent.fencing.core.host.WatchdogStatus;
import io.quorumfence.agent.fencing.core.lease.ArmingDemand;
import io.quorumfence.agent.fencing.core.lease.Lease;
import io.quorumfence.agent.fencing.core.lease.LeaseState;
import io.quorumfence.agent.fencing.core.membership.Joining;
import io.quorumfence.agent.fencing.core.membership.Membership;
import io.quorumfence.agent.fencing.core.membership.StorageChange;
import io.quorumfence.agent.fencing.core.network.Peers;
import io.quorumfence.agent.fencing.core.permit.PermitContext;
import io.quorumfence.agent.fencing.core.permit.Permits;
import io.quorumfence.agent.fencing.core.reaction.SelfFencePolicy;
import io.quorumfence.agent.fencing.core.replica.BallotIo;
import io.quorumfence.agent.fencing.core.replica.RecordReplica;
import io.quorumfence.agent.fencing.core.selffence.LeaseExpiry;
import io.quorumfence.agent.fencing.core.selffence.Pill;
import io.quorumfence.agent.fencing.core.storage.WorkerStates;
import io.quorumfence.agent.fencing.core.vmclass.VmClasses;
import io.quorumfence.agent.fencing.core.witness.Acknowledging;
import io.quorumfence.agent.fencing.core.witness.Briefing;
import io.quorumfence.agent.fencing.core.witness.IgnoredStandIns;
import io.quorumfence.agent.fencing.core.witness.Witness;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostPhase;

/**
 * The components of the agent's core, from the lowest layer up. Each owns its state, and is given the lower ones that
 * it uses. A step changes them in place, so only the thread that steps may touch them. Other threads read a
 * {@link CoreView}.
 */
public final class AgentState {
    final AgentContext context;
    final WorkerStates workers;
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
    final LeaseExpiry leaseExpiry;
    final Pill pill;
    final Membership membership;
    final Joining joining;
    final StorageChange storageChange;
    final Alerting alerting;

    /** The state of a process that has just started. */
    public AgentState(CellConfig config, BootFacts facts) {
        context = new AgentContext(config, facts);
        workers = new WorkerStates(context);
        peers = new Peers(context);
        replica = new RecordReplica(context, workers, peers);
        ballots = new BallotIo(context, workers, replica);
        local = new LocalHost(context);
        watchdog = new WatchdogStatus(context);
        inventory = new VmInventory(workers, replica);
        barriers = new StartBarriers(context);
        quarantine = new Quarantine(context, local, barriers);
        policy = new SelfFencePolicy(context, local, inventory);
        lease = new Lease(new LeaseState(context, workers, peers, replica, local, watchdog, inventory, policy));
        detector = new FailureDetector(context, workers, peers, replica);
        fitness = new Fitness(context, peers, replica, local, lease, detector);
        witness = new Witness(context, workers, peers, replica, local, detector, fitness);
        acknowledging = new Acknowledging(context, peers, replica, local, lease, witness);
        standIns = new IgnoredStandIns(context, workers, peers, replica, lease, detector);
        briefing = new Briefing(context, peers, replica, local, lease, witness);
        fencing = new Fencing(
                new FencingContext(context, workers, peers, replica, local, policy, lease, detector, fitness, witness));
        disks = new VmDisks(new DiskState(context, workers, replica, inventory, barriers, policy, lease));
        permits = new Permits(new PermitContext(
                context,
                workers,
                replica,
                local,
                inventory,
                barriers,
                quarantine,
                policy,
                lease,
                detector,
                fencing,
                disks));
        classes = new VmClasses(context, replica, local, inventory, lease);
        leaseExpiry =
                new LeaseExpiry(context, workers, replica, local, inventory, policy, lease, fencing, disks, permits);
        pill = new Pill(context, workers, replica, local, inventory, permits, leaseExpiry);
        membership = new Membership(context, workers, replica, local, inventory, lease, fencing, permits, leaseExpiry);
        joining = new Joining(
                context, replica, local, quarantine, policy, lease, witness, fencing, leaseExpiry, pill, membership);
        storageChange = new StorageChange(context, workers, replica, lease, detector);
        alerting = new Alerting(policy);
    }

    /** What the higher components need the watchdog armed for. */
    ArmingDemand armingDemand() {
        return new ArmingDemand(permits.needsArming(), disks.holdsWrites(), fencing.isPowerFencing());
    }

    /** Whether the host has rebooted or verified its VMs gone, and has not joined since. */
    boolean isBetweenIncarnations() {
        return local.phase() == HostPhase.JOINING || leaseExpiry.isCleared();
    }
}
