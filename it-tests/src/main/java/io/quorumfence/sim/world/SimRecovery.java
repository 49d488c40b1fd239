package io.quorumfence.sim.world;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Automatic recovery in a simulated cell: the agents' catalogs, the coordinators, and the checks of their starts. */
public final class SimRecovery {
    private static final long SCAN_NS = 500 * SimCell.MILLI;

    /** A start or stop reaches the other hosts and the coordinators within this time. */
    private static final long COPIED_NS = 4 * SCAN_NS;

    private final SimCell cell;
    private final List<SimRecoveryAgent> agents = new ArrayList<>();
    private final List<SimPlanner> planners = new ArrayList<>();

    /** By host: since when its agent runs and is connected to all hosts. */
    private final Map<SimHost, Long> connectedNs = new HashMap<>();

    /** Starts that recovery handed to libvirt. */
    public int starts;

    public SimRecovery(SimCell cell) {
        this.cell = cell;
        cell.hosts().forEach(host -> agents.add(new SimRecoveryAgent(host, this)));
        scan();
    }

    public SimPlanner startCoordinator() {
        SimPlanner planner = new SimPlanner(cell, this, "c" + planners.size());
        planners.add(planner);
        return planner;
    }

    /** What {@code qf recovery} shows for the VM. */
    public String outlook(VmId vm) {
        return planners.stream()
                .flatMap(planner -> planner.outlook(vm).stream())
                .findFirst()
                .orElse("not listed");
    }

    SimRecoveryAgent agent(SimHost host) {
        return agents.get(host.index);
    }

    private void scan() {
        for (SimHost host : cell.hosts()) {
            boolean awake = agent(host).isAwake();
            if (awake) {
                agent(host).scan();
                publish(host);
            }
            boolean connected = awake
                    && cell.faults.isLinkWell(host.index, cell.faults.gates())
                    && cell.hosts().stream().allMatch(peer -> cell.faults.isLinkWell(host.index, peer.index));
            connectedNs.compute(
                    host, (key, since) -> !connected ? null : since == null ? (Long) cell.time.nowNs() : since);
        }
        cell.time.after(SCAN_NS, this::scan);
    }

    private void publish(SimHost from) {
        Catalog.Changes changes = agent(from).catalog.since(0);
        for (SimHost to : cell.hosts()) {
            if (changes.vms().stream().anyMatch(agent(to).catalog::lacks)) {
                cell.network.call(from.index, to.index, () -> {
                    if (agent(to).isAwake()) {
                        agent(to).catalog.merge(changes);
                    }
                });
            }
        }
    }

    private Optional<VmEntry> newest(VmId vm, Stream<SimHost> hosts) {
        return hosts.flatMap(host -> agent(host).catalog.vm(vm).stream())
                .max(Comparator.comparingLong(VmEntry::run)
                        .thenComparing(entry -> entry.at().host())
                        .thenComparing(VmEntry::state)
                        .thenComparingLong(VmEntry::edit));
    }

    /** Recovery is about to start the VM. */
    void starts(SimHost on, VmId vm) {
        starts++;
        if (!cell.oracle.fates.isStoppedByOwner(vm)) {
            return;
        }
        long sinceNs = cell.time.nowNs() - COPIED_NS;
        Stream<SimHost> connected =
                cell.hosts().stream().filter(host -> connectedNs.getOrDefault(host, Long.MAX_VALUE) <= sinceNs);
        boolean known = connectedNs.getOrDefault(on, Long.MAX_VALUE) <= sinceNs
                && cell.oracle.fates.stoppedNs(vm) <= sinceNs
                && newest(vm, connected)
                        .filter(entry -> entry.state() == VmEntry.State.STOPPED)
                        .isPresent();
        if (known) {
            cell.oracle.broken("OWNER", "recovery starts " + vm + " on " + on.id + ", which its owner stopped");
        } else {
            cell.oracle.excuses.use(Limit.CATALOG_BEHIND, "start of " + vm);
        }
    }

    /** Why recovery leaves a VM down that its owner did not stop. */
    public Optional<Limit> obstacle(VmId vm, List<SimHost> destinations) {
        long run = newest(vm, cell.hosts().stream()).map(VmEntry::run).orElse(0L);
        boolean known = newest(vm, cell.hosts().stream().filter(host -> host.powered))
                .filter(entry -> entry.run() == run && entry.state() != VmEntry.State.STOPPED)
                .isPresent();
        if (!known) {
            return Optional.of(Limit.CATALOG_BEHIND);
        }
        if (destinations.stream().anyMatch(Obstacles::hasShortHookDeadline)) {
            return Optional.of(Limit.HOOK_DEADLINE);
        }
        long givenUp = cell.hosts().stream()
                .filter(host -> host.vms.failedStarts(vm) >= 2)
                .count();
        boolean everywhere = destinations.stream().allMatch(host -> host.vms.failedStarts(vm) >= 2);
        return givenUp >= 3 || (givenUp > 0 && everywhere) ? Optional.of(Limit.START_FAILED) : Optional.empty();
    }
}
