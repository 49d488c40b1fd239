package io.quorumfence.agent.core.permit;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.detection.DetectorView;
import io.quorumfence.agent.core.disk.VmDisks;
import io.quorumfence.agent.core.fencing.FencingView;
import io.quorumfence.agent.core.host.HostView;
import io.quorumfence.agent.core.host.Quarantine;
import io.quorumfence.agent.core.host.StartBarriers;
import io.quorumfence.agent.core.host.VmInventory;
import io.quorumfence.agent.core.lease.LeaseView;
import io.quorumfence.agent.core.reaction.PolicyView;
import io.quorumfence.agent.core.replica.RecordClient;
import io.quorumfence.agent.core.storage.StorageView;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.record.CellRecord;
import java.util.Optional;

/** The components that this package uses. */
final class PermitContext {
    final CellConfig config;
    final AgentContext context;
    final StorageView lanes;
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

    PermitContext(
            AgentContext context,
            StorageView lanes,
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
        this.lanes = lanes;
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
