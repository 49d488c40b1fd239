package io.quorumfence.agent.fencing.core.vmclass;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.host.InventoryView;
import io.quorumfence.agent.fencing.core.lease.LeaseView;
import io.quorumfence.agent.fencing.core.replica.RecordClient;
import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.Exemption;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the class that a running VM's definition asks for to the cell record, where alone it counts (decision 0042).
 * The VM's host does so when the VM starts, and when the definition changes. An operator's later choice stands until
 * the next such event, and an exemption that an operator made is never removed here (decision 0131).
 */
final class DeclaredClasses {
    /** Who made such an entry, and why. */
    static final String BY = "libvirt";

    static final String WHY = "its definition says so";

    /** An agent that begins later than this in a VM's life takes it that another one has seen its start. */
    private static final long START_NS = 60_000 * Timing.MILLI;

    private static final long AGAIN_NS = 10_000 * Timing.MILLI;
    /** The kernel's clock tick as processes see it. */
    private static final long TICK_NS = 10 * Timing.MILLI;

    /**
     * What was made of a VM's definition.
     *
     * @param startTicks names the VM's process
     * @param due whether the record does not show it yet
     */
    record Taken(long startTicks, DeclaredClass declared, boolean due, long againNs) {}

    private record Listed(List<VmSeen> vms, Map<VmId, VmTraits> traits) {}

    private final AgentContext context;
    private final RecordClient replica;
    private final InventoryView inventory;
    private final LeaseView lease;

    /** Which definitions were taken to the record. */
    private final Map<VmId, Taken> taken = new HashMap<>();

    /** The VMs at the latest look, if that left nothing due. Looking at the same ones again would change nothing. */
    private Optional<Listed> settled = Optional.empty();

    DeclaredClasses(AgentContext context, RecordClient replica, InventoryView inventory, LeaseView lease) {
        this.context = context;
        this.replica = replica;
        this.inventory = inventory;
        this.lease = lease;
    }

    void progress(long nowNs) {
        if (inventory.traits().isEmpty() || !lease.lives(nowNs) || !replica.isRead()) {
            return;
        }
        Optional<Listed> now = Optional.of(new Listed(inventory.vms(), inventory.traits()));
        settled = now.equals(settled) || takeAll(nowNs) ? now : Optional.empty();
    }

    /** Returns whether nothing is left due. */
    private boolean takeAll(long nowNs) {
        CellRecord record = replica.known().orElseThrow();
        for (VmSeen seen : inventory.vms()) {
            VmTraits traits = inventory.traits().get(seen.vm());
            if (traits != null && seen.pid() > 0) {
                take(seen, traits.declared(), record, nowNs);
            }
        }
        if (taken.size() > inventory.vms().size()) {
            taken.keySet().removeIf(vm -> !inventory.lists(vm));
        }
        return taken.values().stream().noneMatch(Taken::due);
    }

    private void take(VmSeen seen, DeclaredClass declared, CellRecord record, long nowNs) {
        Taken last = taken.get(seen.vm());
        Taken before = last != null && last.startTicks() == seen.startTicks()
                ? last
                : new Taken(seen.startTicks(), declared, isStart(seen, nowNs), Timing.NEVER);
        boolean changed = before.declared() != declared;
        Optional<RecordChange> change =
                before.due() || changed ? change(seen.vm(), declared, record) : Optional.empty();
        long againNs = changed ? Timing.NEVER : before.againNs();
        if (change.isPresent() && nowNs >= againNs) {
            replica.submit(change.get(), new ClassRequest.DeclaredWanted(seen.vm()), nowNs);
            againNs = nowNs + AGAIN_NS;
        }
        Taken now = new Taken(seen.startTicks(), declared, change.isPresent(), againNs);
        if (!now.equals(last)) {
            taken.put(seen.vm(), now);
        }
    }

    private boolean isStart(VmSeen seen, long nowNs) {
        long uptimeNs = context.uptimeNs(nowNs);
        return uptimeNs - seen.startTicks() * TICK_NS < START_NS;
    }

    private static Optional<RecordChange> change(VmId vm, DeclaredClass declared, CellRecord record) {
        Optional<Exemption> entry = record.exemption(vm);
        boolean ignored = entry.filter(it -> !it.leaving()).isPresent();
        if (declared == DeclaredClass.IGNORE) {
            return ignored ? Optional.empty() : Optional.of(new RecordChange.IgnoreVm(vm, BY, WHY));
        }
        boolean ours =
                entry.filter(it -> it.by().equals(BY) && it.why().equals(WHY)).isPresent();
        return ignored && ours ? Optional.of(new RecordChange.ProtectVm(vm)) : Optional.empty();
    }
}
