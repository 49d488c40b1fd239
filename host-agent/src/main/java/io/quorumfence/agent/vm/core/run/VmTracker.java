package io.quorumfence.agent.vm.core.run;

import io.quorumfence.agent.vm.core.catalog.BalloonMoves;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.GuestCpu;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.PlannedStop;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmEntry.Location;
import io.quorumfence.model.recovery.VmEntry.State;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.model.recovery.VolumeFact;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Writes this host's VMs to the catalog: that they run, their current definitions, and why they ended. */
public final class VmTracker {
    /** A domain leaves the list before its event arrives. */
    private static final long REASON_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long STABLE_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long NOT_YET = Long.MAX_VALUE;

    private final HostId self;
    private final UUID bootId;
    private final HostCatalog catalog;
    private final BalloonMoves balloons;
    private final Map<VmId, Long> runningSinceNs = new HashMap<>();
    private final Map<VmId, Long> missingSinceNs = new HashMap<>();
    /** When the extras that came with a VM were applied. */
    private final Map<VmId, Long> restoredNs = new HashMap<>();

    /** The VMs that this process has started, until their extras are applied. */
    private final Set<VmId> restarted = new HashSet<>();

    /** The VMs whose unreleased copy this process has discarded, until they run here again. */
    private final Set<VmId> discarded = new HashSet<>();

    private Set<VmId> failingTrial = Set.of();

    public VmTracker(HostId self, UUID bootId, HostCatalog catalog) {
        this.self = self;
        this.bootId = bootId;
        this.catalog = catalog;
        balloons = new BalloonMoves(catalog);
    }

    public boolean runsHere(VmEntry entry) {
        return entry.state() == State.RUNNING
                && entry.at().host().equals(self)
                && entry.at().bootId().equals(bootId);
    }

    /** Returns how each VM of {@link Scan#ended} ended, where that is settled. */
    public Map<VmId, State> scan(Scan scan, Jobs jobs, List<HostAction> out, long nowNs) {
        new TreeMap<>(scan.active()).forEach((vm, active) -> {
            if (jobs.hasOvertaken(vm, scan) || jobs.secondCopies.contains(vm)) {
                return;
            }
            Scan.Described found = scan.described().get(vm);
            active.mark().flatMap(mark -> verdict(scan, vm, active, mark)).ifPresent(out::add);
            if (!active.settled()) {
                arriving(scan, vm, active, out);
            } else if (found != null) {
                running(vm, active, found, extras(vm, found, scan, jobs, out), nowNs);
            }
        });
        Map<VmId, State> states = new TreeMap<>();
        scan.ended().forEach((vm, ending) -> {
            // Even a qemu that has crashed may have handed its guest over.
            if (!jobs.hasOvertaken(vm, scan) && !jobs.handovers.has(vm, Handover.Outcome.OPEN)) {
                stateAfter(scan, vm, ending, jobs, nowNs).ifPresent(state -> states.put(vm, state));
            }
        });
        states.replaceAll((vm, state) -> orderOf(vm, scan, jobs)
                .map(order -> order.plan() == null ? State.STOPPED : State.LOST)
                .orElse(state));
        states.forEach((vm, state) -> {
            runHere(vm)
                    .ifPresent(entry ->
                            handedOver(scan, entry, jobs).ifPresent(next -> catalog.count(entry, current -> next)));
            publishLastFirmware(vm, lastFirmware(scan, vm));
            ended(scan, vm, state, orderOf(vm, scan, jobs).map(StopCalls.Stop::plan), out);
        });
        // A definition that a migration has left here is a spare one, wherever the VM has gone.
        states.replaceAll((vm, state) -> scan.hasMigrated(vm) ? State.STOPPED : state);
        missingSinceNs.keySet().retainAll(scan.ended().keySet());
        runningSinceNs.keySet().retainAll(scan.active().keySet());
        balloons.retain(scan.active().keySet());
        restoredNs.keySet().retainAll(scan.active().keySet());
        restarted.removeIf(vm -> !scan.active().containsKey(vm) && !jobs.hasOvertaken(vm, scan));
        return states;
    }

    /** Whether the VM's extras are being applied, or that does not show in the catalog yet. */
    public boolean isRestoring(VmId vm) {
        return restoredNs.containsKey(vm);
    }

    /** The time for which a guest has been down does not count towards forgetting its crashes. */
    public void interrupted(VmId vm, long nowNs) {
        runningSinceNs.put(vm, nowNs);
    }

    /** Takes the VMs whose trial definition this host refuses. The next scan publishes that of those which run. */
    public void tried(Set<VmId> refused) {
        failingTrial = refused;
    }

    public boolean wasRestarted(VmId vm) {
        return restarted.contains(vm);
    }

    public void restored(VmId vm, long nowNs) {
        restarted.remove(vm);
        restoredNs.replace(vm, nowNs);
    }

    /** Records recovery's own start at once, so that an end before the next scan counts too. */
    public void started(VmEntry entry, Definition definition, long id, long nowNs) {
        Machine machine = entry.machine();
        runningSinceNs.put(entry.vm(), nowNs);
        restoredNs.remove(entry.vm());
        restarted.add(entry.vm());
        discarded.remove(entry.vm());
        catalog.publishRun(
                entry.started(new Location(self, bootId, id), entry.profile())
                        .described(
                                PlannedStop.removedFrom(entry.profile())
                                        .withCameBackPaused(definition.paused()
                                                && !entry.profile().resumes()),
                                machine == null
                                        ? null
                                        : machine.on(self)
                                                .madeOf(machine.parts().stream()
                                                        .map(VolumeFact::inUse)
                                                        .toList())),
                definition.with(definition.extrasOrNone().sent()));
        catalog.noteMove(entry, self, catalog.entries().origin(entry).leavesForMaintenance(entry));
    }

    /**
     * What becomes of a copy that a migration has brought paused, if its source has not reached libvirt here. Only the
     * source knows whether it has resumed the guest. So its end proves nothing, and only its handover counts.
     */
    private Optional<HostAction> verdict(Scan scan, VmId vm, Hypervisor.Active active, Handover.Mark mark) {
        Optional<VmEntry> entry = catalog.entries().vm(vm).filter(known -> known.run() >= mark.run());
        boolean isHandedOver = entry.filter(
                        known -> known.run() == mark.run() + 1 && known.awaitsDestination() && runsHere(known))
                .isPresent();
        if (isHandedOver || active.settled()) {
            return Optional.of(new HostAction.Release(vm, mark));
        }
        boolean hasSourceEnded = scan.cell().isOver(mark.from())
                || entry.filter(known ->
                                known.state() != State.RUNNING || !(known.at().equals(mark.from()) || runsHere(known)))
                        .isPresent();
        if (!hasSourceEnded || catalog.entries().isBehind(vm).isPresent()) {
            return Optional.empty();
        }
        discarded.add(vm);
        return Optional.of(new HostAction.Discard(vm, mark));
    }

    /** The half-received qemu would keep the VM from restarting until libvirt's keepalive ends it. */
    private void arriving(Scan scan, VmId vm, Hypervisor.Active active, List<HostAction> out) {
        catalog.entries()
                .vm(vm)
                .filter(entry -> active.mark().isEmpty()
                        && entry.state() == State.RUNNING
                        && !entry.at().host().equals(self)
                        && scan.cell().isOver(entry.at())
                        && catalog.entries().isBehind(vm).isEmpty())
                .ifPresent(entry -> out.add(new HostAction.AbortArrival(vm, active.id())));
    }

    /** Extras in transit stay in the catalog until a description from after they were applied replaces them. */
    private Definition.Extras extras(VmId vm, Scan.Described found, Scan scan, Jobs jobs, List<HostAction> out) {
        Definition.Extras here = found.description().definition().extrasOrNone();
        Optional<Definition.Extras> sent = catalog.find(vm)
                .map(Bundle.Vm::definition)
                .map(Definition::extrasOrNone)
                .filter(Definition.Extras::inTransit);
        if (sent.isEmpty() || (restoredNs.getOrDefault(vm, NOT_YET) < scan.begunNs() && !jobs.isMigrating(vm))) {
            restoredNs.remove(vm);
            return here;
        }
        if (!jobs.isMigrating(vm) && restoredNs.putIfAbsent(vm, NOT_YET) == null) {
            out.add(new HostAction.Restore(vm, sent.get()));
        }
        return sent.get().withFirmware(here.firmware());
    }

    private void running(
            VmId vm, Hypervisor.Active active, Scan.Described found, Definition.Extras extras, long nowNs) {
        Location at = new Location(self, bootId, active.id());
        Bundle.Vm known = catalog.find(vm).orElse(null);
        Definition definition = found.description().definition().with(extras);
        Machine before = known == null ? null : known.entry().machine();
        Machine machine = Descriptions.machine(self, found, extras, before);
        if (known != null && before != null && hasKeptRunning(known.entry(), at, active)) {
            machine = GuestCpu.kept(machine, before);
        }
        if (failingTrial.contains(vm)) {
            machine = machine.failingTrial();
        }
        VmProfile profile = Descriptions.profile(found.description().profile(), machine)
                .withCameBackPaused(definition.paused()
                        && known != null
                        && known.entry().profile().cameBackPaused());
        if (known == null
                || known.entry().state() != State.RUNNING
                || !known.entry().at().equals(at)) {
            runningSinceNs.put(vm, nowNs);
            VmEntry next = known == null
                    ? VmEntry.first(vm, at, profile)
                    : known.entry().started(at, profile);
            if (known != null && active.migrated()) {
                catalog.publishArrival(known, next.described(profile, machine), definition);
            } else {
                catalog.publishRun(next.described(profile, machine), definition);
            }
            catalog.noteArrival(next);
            discarded.remove(vm);
            return;
        }
        VmEntry entry = known.entry();
        if (catalog.entries().isBehind(vm).isPresent()) {
            // It runs here, so whatever this host has missed is over.
            catalog.publishRun(entry.described(profile, machine), definition);
        } else if (!definition.equals(known.definition())
                || !profile.equals(entry.profile())
                || !machine.equals(entry.machine())) {
            VmEntry edited = entry.described(profile, machine);
            if (!balloons.take(known, edited, definition, nowNs)) {
                catalog.publishEdit(edited, definition);
            }
        }
        if (nowNs - runningSinceNs.computeIfAbsent(vm, id -> nowNs) >= STABLE_NS && entry.crashes() > 0) {
            catalog.count(entry, VmEntry::cleared);
        }
    }

    /** Whether the guest has not booted since the entry was written. A restart copies the entry of the earlier run. */
    private boolean hasKeptRunning(VmEntry entry, Location at, Hypervisor.Active active) {
        return !restarted.contains(entry.vm()) && (entry.at().equals(at) || active.migrated());
    }

    /** That is what libvirt-guests does with ON_SHUTDOWN=suspend. */
    private static boolean isSavedWithHost(Scan scan, VmId vm) {
        Scan.Ending ending = scan.ended().get(vm);
        Hypervisor.Stored stored = scan.stored().get(vm);
        return ending != null && ending.hostShutsDown() && stored != null && stored.saved();
    }

    private Optional<State> stateAfter(Scan scan, VmId vm, Scan.Ending ending, Jobs jobs, long nowNs) {
        Hypervisor.End end = ending.end().orElse(null);
        Optional<VmEntry> run = runHere(vm);
        if (run.flatMap(entry -> handedOver(scan, entry, jobs)).isPresent()
                || (end == Hypervisor.End.MIGRATED && run.isEmpty())) {
            // That is only the state of this host's definition. The catalog gets the run on the destination.
            return Optional.of(State.STOPPED);
        }
        if (end == Hypervisor.End.SAVED) {
            return Optional.of(isSavedWithHost(scan, vm) ? State.LOST : State.STOPPED);
        }
        if (end != Hypervisor.End.MIGRATED && (ending.fenced() || discarded.contains(vm))) {
            return Optional.of(State.LOST);
        }
        // A VM that has migrated to an unknown host may run outside the cell, so only an operator restarts it.
        if (end == null || end == Hypervisor.End.MIGRATED) {
            return nowNs - missingSinceNs.computeIfAbsent(vm, id -> nowNs) >= REASON_NS
                    ? Optional.of(State.VANISHED)
                    : Optional.empty();
        }
        if (ending.hostShutsDown()) {
            return Optional.of(State.LOST);
        }
        return Optional.of(end == Hypervisor.End.CRASHED ? State.CRASHED : State.STOPPED);
    }

    /** The order under which this run has ended, even if its guest crashed on the way. */
    private Optional<StopCalls.Stop> orderOf(VmId vm, Scan scan, Jobs jobs) {
        Optional<Hypervisor.End> end = Optional.ofNullable(scan.ended().get(vm)).flatMap(Scan.Ending::end);
        // A withdrawn order explains only what it may have set off. While one stands, a destroy just completes it.
        boolean isByOwner = end.equals(Optional.of(Hypervisor.End.DESTROYED)) && !jobs.forced.contains(vm);
        return Optional.ofNullable(jobs.stopping.get(vm))
                .filter(stop -> !(stop.isWithdrawn() && isByOwner))
                .map(PendingStop::order)
                .filter(order -> catalog.entries()
                        .vm(vm)
                        .filter(entry -> entry.at().equals(order.at()))
                        .isPresent())
                .filter(order -> end.filter(how -> how == Hypervisor.End.MIGRATED || how == Hypervisor.End.SAVED)
                        .isEmpty());
    }

    /** Empty after a migration, because the destination has the newer state. */
    private static List<Definition.SealedFile> lastFirmware(Scan scan, VmId vm) {
        Scan.Ending ending = Objects.requireNonNull(scan.ended().get(vm));
        if (scan.hasMigrated(vm)) {
            return List.of();
        }
        return scan.describedAsStored(vm)
                .filter(any -> ending.firmware().isEmpty())
                .map(found -> found.description().definition().extrasOrNone().firmware())
                .orElse(ending.firmware());
    }

    /** A guest may write its firmware state as its last act. Call it before the end, which lets other hosts start. */
    public void publishLastFirmware(VmId vm, List<Definition.SealedFile> files) {
        Bundle.Vm known = catalog.find(vm).filter(one -> runsHere(one.entry())).orElse(null);
        Definition definition = known == null ? null : known.definition();
        if (known == null || definition == null) {
            return;
        }
        Definition.Extras before = definition.extrasOrNone();
        List<Definition.SealedFile> last = before.firmware().stream()
                .map(old -> files.stream()
                        .filter(file -> file.path().equals(old.path()))
                        .findFirst()
                        .orElse(old))
                .toList();
        if (!last.equals(before.firmware())) {
            catalog.publishEdit(known.entry(), definition.with(before.withFirmware(last)));
        }
    }

    /** Notes why the VM is down, and that it belongs here if it has to restart elsewhere. */
    private void planned(VmEntry entry, PlannedStop plan) {
        catalog.count(entry, current -> current.redefined(plan.addedTo(current.profile())));
        catalog.noteMove(entry, self, true);
    }

    private void ended(Scan scan, VmId vm, State state, Optional<PlannedStop> plan, List<HostAction> out) {
        catalog.find(vm).filter(known -> runsHere(known.entry())).ifPresent(known -> {
            VmEntry entry = known.entry().ended(state);
            Scan.Ending ending = scan.ended().getOrDefault(vm, new Scan.Ending(Optional.empty(), false, false));
            if (state == State.LOST && isSavedWithHost(scan, vm)) {
                entry = entry.redefined(entry.profile().saved());
            } else if (state == State.LOST
                    && !ending.fenced()
                    && (plan.isEmpty() || ending.hostShutsDown())
                    && scan.stored().containsKey(vm)
                    && !scan.cell().hookEnforces()) {
                // With ON_BOOT=start, libvirt-guests starts again what it shut down.
                entry = entry.redefined(entry.profile().startingAtBoot());
            }
            out.add(new HostAction.Note("VM " + entry.profile().name() + " (" + vm + ") ended: " + state));
            // Hosts that miss a loss or a crash still restart the right machine, so that must not make them hold it.
            boolean isRestartAsKnown = (state == State.LOST || state == State.CRASHED)
                    && entry.profile().equals(known.entry().profile());
            if (isRestartAsKnown) {
                catalog.count(entry, current -> current.ended(state));
            } else {
                catalog.publishEdit(entry, known.definition());
            }
            if (plan.isPresent()) {
                planned(entry, plan.get());
            } else if (state == State.LOST
                    && ending.hostShutsDown()
                    && catalog.entries().policy(entry).maintenanceOrDefault() == VmPolicy.Maintenance.STOP) {
                planned(entry, PlannedStop.MAINTENANCE);
            }
        });
    }

    private Optional<VmEntry> runHere(VmId vm) {
        return catalog.entries().vm(vm).filter(this::runsHere);
    }

    /**
     * The run that follows one which has ended here by a migration, whoever began that. With it, the VM restarts should
     * its destination fail before publishing it. It also lets the destination release a copy that has arrived paused.
     */
    private Optional<VmEntry> handedOver(Scan scan, VmEntry entry, Jobs jobs) {
        Optional<HostId> ordered = jobs.handovers.destinationOf(entry);
        if (ordered.isPresent()) {
            return scan.cell().bootOf(ordered.get()).map(boot -> entry.handedOver(ordered.get(), boot));
        }
        return scan.cell().owners(entry.vm()).entrySet().stream()
                .filter(any -> scan.hasMigrated(entry.vm()))
                .filter(owner -> !owner.getKey().equals(self) && !jobs.handovers.isStale(entry.vm(), owner.getKey()))
                .map(owner -> entry.handedOver(owner.getKey(), owner.getValue()))
                .findFirst();
    }
}
