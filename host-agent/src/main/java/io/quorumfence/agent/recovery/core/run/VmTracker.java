package io.quorumfence.agent.recovery.core.run;

import io.quorumfence.agent.recovery.core.Bundle;
import io.quorumfence.agent.recovery.core.GuestStops;
import io.quorumfence.agent.recovery.core.HostAction;
import io.quorumfence.agent.recovery.core.HostCatalog;
import io.quorumfence.agent.recovery.core.Scan;
import io.quorumfence.agent.recovery.core.catalog.BalloonMoves;
import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.Hypervisor;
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

    /** Where recovery is migrating VMs to, or has migrated them, until their end here is published. */
    private final Map<VmId, HostId> destinations = new HashMap<>();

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
            if (jobs.hasOvertaken(vm, scan)) {
                return;
            }
            Scan.Described found = scan.described().get(vm);
            if (!active.settled()) {
                arriving(scan, vm, active, out);
            } else if (found != null) {
                running(vm, active, found, extras(vm, found, scan, jobs, out), nowNs);
            }
        });
        Map<VmId, State> states = new TreeMap<>();
        scan.ended().forEach((vm, ending) -> {
            if (!jobs.hasOvertaken(vm, scan)) {
                stateAfter(vm, ending, isSavedWithHost(scan, vm), nowNs).ifPresent(state -> states.put(vm, state));
            }
        });
        states.replaceAll((vm, state) -> orderOf(vm, scan, jobs)
                .map(order -> order.plan() == null ? State.STOPPED : State.LOST)
                .orElse(state));
        states.forEach((vm, state) -> {
            publishLastFirmware(vm, lastFirmware(scan, vm));
            ended(scan, vm, state, orderOf(vm, scan, jobs).map(StopCalls.Stop::plan), out);
        });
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

    public void leaves(VmId vm, HostId destination) {
        destinations.put(vm, destination);
    }

    public void stays(VmId vm) {
        destinations.remove(vm);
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
        stays(entry.vm());
        catalog.publishRun(
                entry.started(new Location(self, bootId, id), entry.profile())
                        .described(
                                PlannedStop.removedFrom(entry.profile())
                                        .withCameBackPaused(definition.paused()
                                                && !entry.profile().resumes()),
                                machine == null ? null : machine.on(self)),
                definition.with(definition.extrasOrNone().sent()));
        catalog.noteMove(entry, self, catalog.entries().origin(entry).leavesForMaintenance(entry));
    }

    /** The half-received qemu would keep the VM from restarting until libvirt's keepalive ends it. */
    private void arriving(Scan scan, VmId vm, Hypervisor.Active active, List<HostAction> out) {
        catalog.entries()
                .vm(vm)
                .filter(entry -> entry.state() == State.RUNNING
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
            stays(vm);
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

    private Optional<State> stateAfter(VmId vm, Scan.Ending ending, boolean isSavedWithHost, long nowNs) {
        Hypervisor.End end = ending.end().orElse(null);
        if (end == Hypervisor.End.MOVED) {
            return Optional.of(isSavedWithHost ? State.LOST : State.STOPPED);
        }
        if (ending.fenced()) {
            return Optional.of(State.LOST);
        }
        if (end == null) {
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
                .map(GuestStops.Pending::order)
                .filter(order -> catalog.entries()
                        .vm(vm)
                        .filter(entry -> entry.at().equals(order.at()))
                        .isPresent())
                .filter(order -> !end.equals(Optional.of(Hypervisor.End.MOVED)));
    }

    /** Empty after a migration, because the destination has the newer state. */
    private static List<Definition.SealedFile> lastFirmware(Scan scan, VmId vm) {
        Scan.Ending ending = Objects.requireNonNull(scan.ended().get(vm));
        if (ending.end().equals(Optional.of(Hypervisor.End.MOVED)) && !isSavedWithHost(scan, vm)) {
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
            if (ending.end().equals(Optional.of(Hypervisor.End.MOVED)) && handOver(scan, known.entry())) {
                return;
            }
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

    /** If the VM counted as stopped, nobody would restart it should its destination fail before publishing it. */
    private boolean handOver(Scan scan, VmEntry entry) {
        Hypervisor.Stored stored = scan.stored().get(entry.vm());
        Optional<VmEntry> next = Optional.ofNullable(destinations.remove(entry.vm()))
                .filter(any -> stored == null || !stored.saved())
                .flatMap(host -> scan.cell().bootOf(host).map(boot -> entry.handedOver(host, boot)));
        next.ifPresent(moved -> catalog.count(entry, current -> moved));
        return next.isPresent();
    }
}
