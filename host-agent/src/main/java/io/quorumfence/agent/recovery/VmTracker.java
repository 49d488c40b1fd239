package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.ForcedEnds;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmEntry.Location;
import io.quorumfence.model.recovery.VmEntry.State;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes this host's VMs to the catalog: that they run, their current definitions, and why they ended. */
final class VmTracker {
    private static final Logger LOG = LoggerFactory.getLogger(VmTracker.class);
    /** libvirt has no event for some changes of a definition, such as an external snapshot. */
    private static final long DESCRIBE_NS = TimeUnit.SECONDS.toNanos(3);
    /** A domain leaves the list before its event arrives. */
    private static final long REASON_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long STABLE_NS = TimeUnit.MINUTES.toNanos(10);

    private final HostId self;
    private final UUID bootId;
    private final Hypervisor hypervisor;
    private final ForcedEnds forced;
    private final Replica replica;
    private final Map<VmId, Long> describedNs = new HashMap<>();
    private final Map<VmId, Long> runningSinceNs = new HashMap<>();
    private final Map<VmId, Long> missingSinceNs = new HashMap<>();

    VmTracker(HostId self, UUID bootId, Hypervisor hypervisor, ForcedEnds forced, Replica replica) {
        this.self = self;
        this.bootId = bootId;
        this.hypervisor = hypervisor;
        this.forced = forced;
        this.replica = replica;
    }

    /** Returns the active VMs. One thread calls it. */
    Set<VmId> scan(long nowNs) throws IOException {
        // Read before the list, or a VM that starts in between would seem to have ended.
        List<VmEntry> expected =
                replica.wanted().stream().filter(this::runsHere).toList();
        Map<VmId, Hypervisor.Active> active = hypervisor.list();
        for (Map.Entry<VmId, Hypervisor.Active> vm : active.entrySet()) {
            if (vm.getValue().settled()) {
                running(vm.getKey(), new Location(self, bootId, vm.getValue().id()), nowNs);
            }
        }
        List<VmEntry> missing = expected.stream()
                .filter(entry -> !active.containsKey(entry.vm()))
                .toList();
        missing.forEach(entry -> stateAfter(entry, nowNs).ifPresent(state -> {
            LOG.info("VM {} ({}) ended: {}", entry.profile().name(), entry.vm(), state);
            replica.edit(entry, current -> current.ended(state));
        }));
        missingSinceNs.keySet().retainAll(missing.stream().map(VmEntry::vm).toList());
        describedNs.keySet().retainAll(active.keySet());
        runningSinceNs.keySet().retainAll(active.keySet());
        return active.keySet();
    }

    /** Starts the VM and records the run at once, so that an end before the next scan counts too. Any thread. */
    void start(Hypervisor.Session session, VmEntry entry, Definition definition) throws IOException {
        forced.forget(entry.vm());
        Location at = new Location(self, bootId, session.start(definition));
        replica.edit(entry, current -> current.started(at, current.profile()));
    }

    private boolean runsHere(VmEntry entry) {
        return entry.state() == State.RUNNING
                && entry.at().host().equals(self)
                && entry.at().bootId().equals(bootId);
    }

    private void running(VmId vm, Location at, long nowNs) throws IOException {
        Bundle.Vm known = replica.find(vm).orElse(null);
        if (known == null
                || known.entry().state() != State.RUNNING
                || !known.entry().at().equals(at)) {
            forced.forget(vm);
            runningSinceNs.put(vm, nowNs);
            hypervisor
                    .describe(vm)
                    .ifPresent(now -> replica.put(
                            known == null
                                    ? VmEntry.first(vm, at, now.profile())
                                    : known.entry().started(at, now.profile()),
                            now.definition()));
            return;
        }
        VmEntry entry = known.entry();
        if (nowNs - describedNs.computeIfAbsent(vm, id -> nowNs) >= DESCRIBE_NS) {
            describedNs.put(vm, nowNs);
            hypervisor
                    .describe(vm)
                    .filter(now -> !now.definition().equals(known.definition())
                            || !now.profile().equals(entry.profile()))
                    .ifPresent(now -> replica.put(entry.redefined(now.profile()), now.definition()));
        }
        if (nowNs - runningSinceNs.computeIfAbsent(vm, id -> nowNs) >= STABLE_NS && entry.crashes() > 0) {
            replica.edit(entry, VmEntry::cleared);
        }
    }

    private Optional<State> stateAfter(VmEntry entry, long nowNs) {
        Hypervisor.End end =
                hypervisor.endOf(entry.vm(), entry.profile().name()).orElse(null);
        if (end == Hypervisor.End.MOVED) {
            return Optional.of(State.STOPPED);
        }
        if (forced.isFenced(entry.vm())) {
            return Optional.of(State.LOST);
        }
        if (end == null) {
            return nowNs - missingSinceNs.computeIfAbsent(entry.vm(), id -> nowNs) >= REASON_NS
                    ? Optional.of(State.VANISHED)
                    : Optional.empty();
        }
        if (forced.checkShutdown()) {
            boolean persistent = replica.find(entry.vm())
                    .map(Bundle.Vm::definition)
                    .filter(definition -> !definition.persistent().isEmpty())
                    .isPresent();
            if (persistent && !hypervisor.gatesEveryStart()) {
                // With ON_BOOT=start, libvirt-guests starts again what it shut down.
                replica.edit(
                        entry, current -> current.redefined(current.profile().startingAtBoot()));
            }
            return Optional.of(State.LOST);
        }
        return Optional.of(end == Hypervisor.End.CRASHED ? State.CRASHED : State.STOPPED);
    }
}
