package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.StartupFacts;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.detection.DetectorView;
import io.quorumfence.agent.fencing.core.detection.Fitness;
import io.quorumfence.agent.fencing.core.host.HostView;
import io.quorumfence.agent.fencing.core.lease.LeaseView;
import io.quorumfence.agent.fencing.core.network.NetworkView;
import io.quorumfence.agent.fencing.core.reaction.PolicyView;
import io.quorumfence.agent.fencing.core.replica.RecordClient;
import io.quorumfence.agent.fencing.core.storage.WorkerStates;
import io.quorumfence.agent.fencing.core.witness.Witness;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.model.HostId;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.EndedIncarnations;
import io.quorumfence.record.RecordChange;
import java.util.List;
import java.util.Optional;

/** The components of the core that this package uses. It has no state of its own. */
public final class FencingContext {
    final CellConfig config;
    final Timing timing;
    final StartupFacts facts;
    final AgentContext context;
    final WorkerStates workers;
    final NetworkView peers;
    final RecordClient replica;
    final HostView local;
    final PolicyView policy;
    final LeaseView lease;
    final DetectorView detector;
    final Fitness fitness;
    final Witness witness;

    public FencingContext(
            AgentContext context,
            WorkerStates workers,
            NetworkView peers,
            RecordClient replica,
            HostView local,
            PolicyView policy,
            LeaseView lease,
            DetectorView detector,
            Fitness fitness,
            Witness witness) {
        config = context.config();
        timing = context.timing();
        facts = context.facts();
        this.context = context;
        this.workers = workers;
        this.peers = peers;
        this.replica = replica;
        this.local = local;
        this.policy = policy;
        this.lease = lease;
        this.detector = detector;
        this.fitness = fitness;
        this.witness = witness;
    }

    HostId self() {
        return context.self();
    }

    long nextId() {
        return context.nextId();
    }

    Optional<CellRecord> record() {
        return replica.known();
    }

    /** Whether SSH fencing is configured for the host. */
    boolean hasSsh(HostId host) {
        for (Member member : config.members()) {
            if (member.host().equals(host)) {
                return member.ssh().isPresent()
                        && !member.ssh().get().addresses().isEmpty();
            }
        }
        return false;
    }

    /** Counted hosts that may still answer, without this one and the suspect. */
    List<HostId> others(HostId suspect) {
        CellRecord record = record().orElseThrow();
        return record.counted().stream()
                .filter(host -> !host.equals(self()) && !host.equals(suspect))
                .filter(host -> !EndedIncarnations.isEnded(record, host))
                .toList();
    }

    /** Proposes a change, unless an equal request is being decided. */
    void submitOnce(RecordChange change, FenceRequest why, long nowNs) {
        if (!replica.isPending(why)) {
            replica.submit(change, why, nowNs);
        }
    }
}
