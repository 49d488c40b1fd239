package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.detection.DetectorView;
import io.quorumfence.agent.fencing.core.disk.VmDisks;
import io.quorumfence.agent.fencing.core.fencing.FencingView;
import io.quorumfence.agent.fencing.core.host.HostView;
import io.quorumfence.agent.fencing.core.host.Quarantine;
import io.quorumfence.agent.fencing.core.host.StartBarriers;
import io.quorumfence.agent.fencing.core.host.VmInventory;
import io.quorumfence.agent.fencing.core.lease.LeaseView;
import io.quorumfence.agent.fencing.core.reaction.PolicyView;
import io.quorumfence.agent.fencing.core.replica.RecordClient;
import io.quorumfence.agent.fencing.core.storage.StorageView;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.record.CellRecord;
import java.util.Optional;

/** The components of the core that {@link Permits} and its parts consult to decide whether a VM may start here. */
public final class PermitContext {
    final CellConfig config;
    final AgentContext context;
    final StorageView workers;
    final RecordClient replica;
    final HostView local;
    final VmInventory inventory;
    final StartBarriers barriers;
    final Quarantine quarantine;
    final PolicyView policy;
    final LeaseView lease;
    final DetectorView detector;
    final FencingView fencing;
    final VmDisks disks;

    public PermitContext(
            AgentContext context,
            StorageView workers,
            RecordClient replica,
            HostView local,
            VmInventory inventory,
            StartBarriers barriers,
            Quarantine quarantine,
            PolicyView policy,
            LeaseView lease,
            DetectorView detector,
            FencingView fencing,
            VmDisks disks) {
        config = context.config();
        this.context = context;
        this.workers = workers;
        this.replica = replica;
        this.local = local;
        this.inventory = inventory;
        this.barriers = barriers;
        this.quarantine = quarantine;
        this.policy = policy;
        this.lease = lease;
        this.detector = detector;
        this.fencing = fencing;
        this.disks = disks;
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
}
