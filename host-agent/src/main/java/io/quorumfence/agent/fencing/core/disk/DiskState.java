package io.quorumfence.agent.fencing.core.disk;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.StartupFacts;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.host.InventoryView;
import io.quorumfence.agent.fencing.core.host.StartBarriers;
import io.quorumfence.agent.fencing.core.lease.LeaseView;
import io.quorumfence.agent.fencing.core.reaction.PolicyView;
import io.quorumfence.agent.fencing.core.replica.RecordView;
import io.quorumfence.agent.fencing.core.storage.StorageView;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The state and components by which {@link VmDisks} tells whether a stopped VM may still write to its disks. */
public final class DiskState {
    final CellConfig config;
    final Timing timing;
    final StartupFacts facts;
    final AgentContext context;
    final StorageView workers;
    final RecordView replica;
    final InventoryView inventory;
    final StartBarriers barriers;
    final PolicyView policy;
    final LeaseView lease;

    /** The quorum storages with disks of the VMs that run here, as last described; replaced, never changed. */
    Map<VmId, List<StorageId>> diskStorages = Map.of();
    /** VMs that are gone, and what storages have yet to show before their last writes have landed. */
    final Map<VmId, List<LastWrites.Due>> lastWrites = new LinkedHashMap<>();
    /**
     * VMs that the self-fence of this incarnation has ended, or was not able to: their last writes are followed there.
     */
    final Set<VmId> endedHere = new HashSet<>();

    /** By storage: when the last operation ended that failed, or took so long that the storage may have hung. */
    final Map<StorageId, Long> unsteadyNs = new HashMap<>();

    /** VMs that are stopped for a lost disk. */
    final Map<VmId, DiskStops.Stop> stops = new LinkedHashMap<>();
    /** The reads of their disks that have not returned yet. */
    final Map<Long, VmId> looks = new HashMap<>();

    long settledNs = Timing.NEVER;

    public DiskState(
            AgentContext context,
            StorageView workers,
            RecordView replica,
            InventoryView inventory,
            StartBarriers barriers,
            PolicyView policy,
            LeaseView lease) {
        config = context.config();
        timing = context.timing();
        facts = context.facts();
        this.context = context;
        this.workers = workers;
        this.replica = replica;
        this.inventory = inventory;
        this.barriers = barriers;
        this.policy = policy;
        this.lease = lease;
    }

    HostId self() {
        return context.self();
    }

    long nextId() {
        return context.nextId();
    }
}
