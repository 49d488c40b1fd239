package io.quorumfence.sim.world;

import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.LocalFirmware;
import io.quorumfence.agent.vm.host.port.WatchedFile;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VolumeFact;
import io.quorumfence.sim.world.VmChange.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** What one host's libvirt knows in a cell with recovery: stored definitions, those of active VMs, and block jobs. */
public final class SimDomains implements VmEvents {
    /** From a change until libvirt's event about it has reached the agent. */
    private static final long EVENT_NS = 50 * SimCell.MILLI;

    final Map<VmId, VmSpec> stored = new TreeMap<>();
    final Set<VmId> autostart = new TreeSet<>();

    /** As each VM last ran or was being started here. */
    final Map<VmId, VmSpec> live = new TreeMap<>();

    /** The run in which a block job is under way. */
    final Map<VmId, Long> jobs = new HashMap<>();

    /** The run that began with a migration. */
    final Map<VmId, Long> migratedRuns = new HashMap<>();
    /** VMs whose last run here ended with a migration. */
    final Set<VmId> movedAway = new TreeSet<>();

    /** VMs that leave this host without their stored definition, as with a plain virsh migrate --live. */
    public final Set<VmId> leavesDefinition = new TreeSet<>();

    /** Whether the agent hears of each change. */
    public boolean hasEvents = true;
    /** Runs when the agent has updated the disks of a definition, before the scan that follows at once. */
    public Runnable afterUpdate = () -> {};

    final Map<VolumeFact, String> facts = new EnumMap<>(VolumeFact.class);

    /** The file of UEFI variables of each VM that has one here. */
    final Map<VmId, Integer> variables = new TreeMap<>();

    /** VMs whose stored definitions a restore has changed. */
    final Set<VmId> wentBack = new TreeSet<>();

    /** Definitions whose relation to the catalog this host cannot know, because of a restore. */
    final Set<VmSpec> unrelated = new HashSet<>();

    /** Since when another export is mounted in place of the share. */
    long otherExportNs = Long.MAX_VALUE;

    /** When the host last shut down without a hook, so that libvirt-guests may start its VMs at the next boot. */
    long unhookedShutdownNs = Long.MIN_VALUE;

    private final SimHost host;
    private final SimRecovery recovery;
    private final Map<VmId, VmSpec> prepared = new HashMap<>();
    private final Set<VmId> launching = new TreeSet<>();
    private int boots;

    SimDomains(SimHost host, SimRecovery recovery) {
        this.host = host;
        this.recovery = recovery;
        boots = host.boots;
        host.vms.events = this;
    }

    public Optional<VmSpec> stored(VmId vm) {
        return Optional.ofNullable(stored.get(vm));
    }

    public Optional<VmSpec> running(VmId vm) {
        return Optional.ofNullable(live.get(vm)).filter(spec -> isSettled(vm));
    }

    public boolean hasAutostart(VmId vm) {
        return autostart.contains(vm);
    }

    /** What this host finds out about the shared disks from now on. */
    public void find(VolumeFact fact, String value) {
        facts.put(fact, value);
        facts.values().remove("");
    }

    public void mountOtherExport() {
        otherExportNs = host.cell.time.nowNs();
    }

    boolean isSettled(VmId vm) {
        return host.vms.isRunning(vm) && !host.vms.isArriving(vm) && !host.vms.isHandedOver(vm);
    }

    boolean hasJob(VmId vm) {
        return isSettled(vm) && jobs.getOrDefault(vm, -1L) == host.vms.domainId(vm);
    }

    /** Empty if this host has no such file. */
    public Optional<Integer> variables(VmId vm) {
        return Optional.ofNullable(variables.get(vm));
    }

    /** The guest writes them, or somebody replaces the file. */
    public void setVariables(VmId vm, int state) {
        variables.put(vm, state);
    }

    List<Definition.SealedFile> firmware(VmId vm) {
        return variables(vm).map(state -> new Definition.SealedFile("/nvram/" + vm, state.toString())).stream()
                .toList();
    }

    void install(VmId vm, List<Definition.SealedFile> files, LocalFirmware local) {
        if (firmware(vm).stream().noneMatch(file -> local.wins(file, Long.MAX_VALUE))) {
            files.forEach(file -> variables.put(vm, Integer.valueOf(file.content())));
        }
    }

    /** The VM's files as they are now. */
    List<WatchedFile> files(VmId vm) {
        List<WatchedFile> files = new ArrayList<>();
        stored(vm).ifPresent(spec -> files.add(new WatchedFile(WatchedFile.Kind.DEFINITION, 0, spec.text())));
        variables(vm).ifPresent(state -> files.add(new WatchedFile(WatchedFile.Kind.FIRMWARE, state, "")));
        if (host.vms.isActive(vm) && live.containsKey(vm)) {
            files.add(new WatchedFile(
                    WatchedFile.Kind.STATUS, hasJob(vm) ? 1 : 0, live.get(vm).text()));
            files.add(new WatchedFile(WatchedFile.Kind.LOG, 0, ""));
        }
        return files;
    }

    /** As {@code stand_in_changes.c} judges it. */
    boolean hasChanged(VmId vm, WatchedFile seen) {
        return switch (seen.kind()) {
            case LOG ->
                !host.vms.isActive(vm) && host.vms.endOf(vm) == VmEntry.State.STOPPED && !movedAway.contains(vm);
            case STATUS -> host.vms.isActive(vm) && !files(vm).contains(seen);
            case DEFINITION, FIRMWARE -> !files(vm).contains(seen);
        };
    }

    /** After a boot, libvirt starts the VMs that are marked for it. */
    void look() {
        if (host.powered && host.tmpfs.isShuttingDown && !host.config.hook().isAsked()) {
            unhookedShutdownNs = host.cell.time.nowNs();
        }
        if (host.up && boots != host.boots) {
            boots = host.boots;
            launching.clear();
            autostart.forEach(vm -> host.vms.start(vm, SimCell.MILLI, SimCell.MILLI));
        }
    }

    public void undefine(VmId vm) {
        stored.remove(vm);
        autostart.remove(vm);
        changed();
    }

    /** Stores the definition, or the current one if it names a disk that the VM has left. */
    void defineWithDisksOf(VmSpec spec, VmSpec current, boolean isPending) {
        stored.put(spec.vm(), isPending || spec.disk().equals(current.disk()) ? spec : current);
        running(spec.vm())
                .ifPresent(now ->
                        recovery.history.add(Kind.DETAIL, host, now, recovery.owners.whileItRuns(host, now.vm())));
        changed();
    }

    /** Starts a VM for recovery. If that fails and its agent still runs, the earlier stored definition is put back. */
    void launch(VmSpec spec, boolean keepsStored, Optional<VmSpec> toStore, Consumer<SimVms.Start> result) {
        VmId vm = spec.vm();
        Optional<VmSpec> replaced = stored(vm);
        boolean hadAutostart = hasAutostart(vm);
        if (!keepsStored) {
            store(vm, toStore, false);
        }
        int process = host.agent.process();
        launching.add(vm);
        prepared.put(vm, spec);
        host.vms.start(vm, 20 * SimCell.MILLI, host.cell.upTo(300 * SimCell.MILLI), outcome -> {
            launching.remove(vm);
            if (outcome != SimVms.Start.RUNS && !keepsStored && process == host.agent.process()) {
                store(vm, replaced, hadAutostart);
            }
            result.accept(outcome);
        });
    }

    private void store(VmId vm, Optional<VmSpec> spec, boolean startsAtBoot) {
        undefine(vm);
        spec.ifPresent(definition -> stored.put(vm, definition));
        if (startsAtBoot) {
            autostart.add(vm);
        }
    }

    /** The hook has found nothing wrong with the definition of a start. A migration brings its own. */
    void passedGuard(VmId vm) {
        if (!launching.contains(vm) && host.vms.isActive(vm)) {
            stored(vm).ifPresent(spec -> recovery.watch.startsByHand(host, spec));
        }
    }

    @Override
    public void prepares(VmId vm) {
        if (!launching.contains(vm)) {
            prepared.remove(vm);
        }
    }

    @Override
    public void began(VmId vm) {
        VmSpec spec = prepared.remove(vm);
        if (spec == null) {
            recovery.intents.placedByOwner(vm);
            spec = stored(vm).orElseGet(() -> recovery.owners.create(host, vm));
        }
        recovery.guests.booted(vm);
        runs(spec);
    }

    /** Autostart never moves with the VM. */
    @Override
    public void migrated(VmId vm, SimHost to) {
        SimDomains there = recovery.domains(to);
        movedAway.add(vm);
        if (!leavesDefinition.remove(vm)) {
            stored(vm).ifPresent(spec -> there.stored.put(vm, spec));
            undefine(vm);
        }
        there.migratedRuns.put(vm, to.vms.domainId(vm));
        there.runs(Objects.requireNonNull(live.get(vm))).isMigration = true;
    }

    private VmChange runs(VmSpec spec) {
        movedAway.remove(spec.vm());
        live.put(spec.vm(), spec);
        recovery.images.modify(spec.disk());
        return recovery.history.add(Kind.RUN, host, spec, recovery.owners.whileItRuns(host, spec.vm()));
    }

    @Override
    public void released(VmId vm) {
        recovery.agent(host).tell(new HostInput.DisksReleased(vm));
    }

    @Override
    public void stoppedByOwner(VmId vm) {
        int boot = host.boots;
        recovery.history.add(
                Kind.STOP,
                host,
                Objects.requireNonNull(live.get(vm)),
                // A destroy fails on a process in D state. Libvirt then gives the reason of whatever ends it later.
                () -> host.boots == boot && !host.vms.isActive(vm) && host.vms.endOf(vm) == VmEntry.State.STOPPED);
    }

    @Override
    public void changed() {
        if (hasEvents) {
            host.after(EVENT_NS, () -> recovery.agent(host).tell(new HostInput.VmsChanged()));
        }
    }
}
