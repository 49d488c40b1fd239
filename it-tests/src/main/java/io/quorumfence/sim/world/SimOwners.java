package io.quorumfence.sim.world;

import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.SimImages.Image;
import io.quorumfence.sim.world.VmChange.Kind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** What owners do to their VMs through libvirt. An act that libvirt would not take does nothing. */
public final class SimOwners {
    /** How a VM is set up at first. */
    public record Setup(boolean persistent, boolean local, boolean autostart) {
        public static final Setup PLAIN = new Setup(true, false, false);
    }

    public Function<VmId, Setup> setups = vm -> Setup.PLAIN;

    private final SimCell cell;
    private final SimRecovery recovery;
    private final SimImages images;
    private final VmHistory history;
    private final Map<VmId, Image> inherited = new HashMap<>();

    /** VMs with an edit on another host that may or may not be the one to start next. */
    private final Set<VmId> editedInAdvance = new HashSet<>();

    /** The changes after which an operator has moved the definition. What their host still has is a leftover. */
    private final Set<VmChange> movedOn = new HashSet<>();

    SimOwners(SimCell cell, SimRecovery recovery) {
        this.cell = cell;
        this.recovery = recovery;
        images = recovery.images;
        history = recovery.history;
    }

    /** Management software starts a VM on a host that has no definition of it. It has the newest one. */
    VmSpec create(SimHost host, VmId vm) {
        Setup setup = setups.apply(vm);
        VmSpec spec =
                newest(host, vm).orElseGet(() -> images.write(vm, firstDisk(host, vm, setup), setup.persistent()));
        if (spec.persistent()) {
            recovery.domains(host).stored.put(vm, spec);
            if (setup.autostart() && host.config.hook().isAsked()) {
                recovery.domains(host).autostart.add(vm);
            }
        }
        return spec;
    }

    /** The disk that {@link #create} would give the VM, unless it would make a new one. */
    Optional<Image> existingDisk(SimHost host, VmId vm) {
        return newest(host, vm).map(VmSpec::disk).or(() -> Optional.ofNullable(inherited.get(vm)));
    }

    private Optional<VmSpec> newest(SimHost host, VmId vm) {
        return latest(vm)
                .filter(change ->
                        change.kind != Kind.UNDEFINE && change.spec.disk().isOn(host))
                .map(change -> change.spec);
    }

    /** An external snapshot. */
    public void snapshot(SimHost host, VmId vm) {
        idle(host, vm).ifPresent(spec -> switchDisk(Kind.SNAPSHOT, host, spec, images.overlay(spec.disk())));
    }

    /** The end of an external snapshot that began before the VM was defined. It leaves that definition as it is. */
    public void endEarlierSnapshot(SimHost host, VmId vm) {
        Optional<VmSpec> defined = recovery.domains(host).stored(vm);
        snapshot(host, vm);
        defined.ifPresent(spec -> recovery.domains(host).stored.put(vm, spec));
    }

    /** Copies the disk, or commits it into its backing file, and switches to the result after that time. */
    public void blockJob(SimHost host, VmId vm, boolean commits, long lastsNs) {
        SimDomains domains = recovery.domains(host);
        idle(host, vm).ifPresent(spec -> {
            List<Image> chain = images.chain(spec.disk());
            Image target = commits && chain.size() > 1
                    ? chain.get(1)
                    : images.create(spec.disk().place());
            BooleanSupplier runs = whileItRuns(host, vm);
            domains.jobs.put(vm, host.vms.domainId(vm));
            history.add(Kind.JOB, host, spec, runs);
            domains.changed();
            host.after(lastsNs, () -> {
                if (runs.getAsBoolean()) {
                    domains.jobs.remove(vm);
                    switchDisk(Kind.PIVOT, host, spec, target);
                }
            });
        });
    }

    /** Defines the VM on the host with a new disk. That is what starts next if the host can tell that it is down. */
    public void edit(SimHost host, VmId vm) {
        SimDomains domains = recovery.domains(host);
        VmChange last = latest(vm).orElse(null);
        if (last == null || !isUsable(host) || host.vms.isActive(vm) || last.kind == Kind.UNDEFINE) {
            return;
        }
        VmSpec spec = images.write(vm, images.create(SimImages.SHARED), true);
        BooleanSupplier isSeenDown =
                () -> last.host == host || recovery.agent(host).considersDead(last.host);
        // A host that has lost the last change or its notes in a restore cannot tell what the edit was made from.
        boolean isBlind = last.lostNs[host.index] != VmChange.NEVER
                || domains.stored(vm).filter(domains.unrelated::contains).isPresent();
        if (isBlind) {
            domains.unrelated.add(spec);
        }
        boolean counts = isDown(vm)
                && !isBlind
                && isSeenDown.getAsBoolean()
                && !movedOn.contains(last)
                && (last.host == host
                        || (last.isFedTo(host)
                                && !last.endsTheWish()
                                && history.isSteady(host)
                                && domains.stored(vm).isEmpty()));
        domains.stored.put(vm, spec);

        domains.changed();
        if (counts) {
            history.add(Kind.EDIT, host, spec, () -> spec.equals(domains.stored.get(vm)) && isSeenDown.getAsBoolean());
        } else {
            editedInAdvance.add(vm);
            host.note("EDIT in advance: " + spec);
            // A host that suspects the VM's host takes the edit too, although the VM may still run there.
            if (isInactive(vm) || recovery.agent(host).suspects(last.host)) {
                history.addOptionalEdit(host, spec, () -> spec.equals(domains.stored.get(vm)));
            }
        }
    }

    /** Changes the host's definition and keeps its disk, as an edit of the memory or an upgrade of libvirt does. */
    public VmSpec rewrite(SimHost host, VmSpec old) {
        VmSpec spec = images.write(old.vm(), old.disk(), true);
        recovery.domains(host).stored.put(old.vm(), spec);
        if (host.up) {
            recovery.domains(host).changed();
        }
        return spec;
    }

    /** Puts an earlier definition back while libvirt runs, as virsh define or a reload of its files does. */
    public void putBack(SimHost host, VmSpec earlier) {
        recovery.domains(host).stored.put(earlier.vm(), earlier);
        recovery.domains(host).wentBack.add(earlier.vm());
        recovery.history.restored(host);
        recovery.domains(host).changed();
    }

    /** Commits the overlay of a stopped VM with qemu-img, and defines the VM on the image below. */
    public VmSpec commitOffline(SimHost host, VmId vm) {
        Image top = recovery.domains(host).stored(vm).orElseThrow().disk();
        return rewriteImage(host, vm, images.chain(top).get(1));
    }

    /** Makes the overlay of an earlier definition anew, and defines the stopped VM on it. */
    public VmSpec renewOverlay(SimHost host, VmSpec earlier) {
        return rewriteImage(host, earlier.vm(), earlier.disk());
    }

    private VmSpec rewriteImage(SimHost host, VmId vm, Image disk) {
        SimDomains domains = recovery.domains(host);
        VmSpec spec = images.write(vm, disk, true);
        images.modify(disk);
        domains.stored.put(vm, spec);
        history.add(Kind.EDIT, host, spec, () -> spec.equals(domains.stored.get(vm)));
        domains.changed();
        return spec;
    }

    /** A disk-only snapshot of a stopped VM. */
    public void snapshotOffline(SimHost host, VmId vm) {
        SimDomains domains = recovery.domains(host);
        domains.stored.put(
                vm,
                images.write(vm, images.overlay(domains.stored(vm).orElseThrow().disk()), true));
        domains.changed();
    }

    /** Defines a VM on a new disk, whatever became of its earlier definitions. */
    public VmSpec define(SimHost host, VmId vm) {
        return define(host, vm, false);
    }

    public VmSpec define(SimHost host, VmId vm, boolean isLocal) {
        VmSpec spec = images.write(vm, images.create(isLocal ? host.index : SimImages.SHARED), true);
        recovery.domains(host).stored.put(vm, spec);
        recovery.domains(host).changed();
        return spec;
    }

    /** Deletes a VM that is down, on the host that had it last. Returns whether it did. */
    public boolean undefine(VmId vm) {
        VmChange last = latest(vm).orElse(null);
        if (last == null
                || movedOn.contains(last)
                || !isDown(vm)
                || !isUsable(last.host)
                || recovery.domains(last.host).stored(vm).isEmpty()) {
            return false;
        }
        recovery.domains(last.host).undefine(vm);
        cell.oracle.fates.stoppedByOwner(vm);
        // A restore that brings the definition back leaves no trace of the undefine in libvirt.
        // On a host that a restore has left without the VM's entry, it looks like the removal of an old definition.
        boolean isEntryLost = last.isNoticed() && !last.isFedTo(last.host);
        BooleanSupplier isVisible = () -> last.isNoticed()
                && !isEntryLost
                && !last.host.vms.isActive(vm)
                && recovery.domains(last.host).stored(vm).isEmpty();
        history.add(Kind.UNDEFINE, last.host, last.spec, isVisible).leavesSpare = cell.hosts().stream()
                .anyMatch(host -> recovery.domains(host).stored(vm).equals(Optional.of(last.spec)));
        return true;
    }

    /** As virsh migrate --offline --persistent does. The hook asks the agent nothing. */
    public void copyDefinition(SimHost from, SimHost to, VmId vm) {
        recovery.domains(from).stored(vm).ifPresent(spec -> {
            recovery.domains(to).stored.put(vm, spec);
            recovery.domains(to).changed();
        });
    }

    /** The same with --undefinesource. */
    public void moveDefinition(SimHost from, SimHost to, VmId vm) {
        copyDefinition(from, to, vm);
        recovery.domains(from).undefine(vm);
    }

    /** The successor will be created on the VM's disk. */
    public void passDiskOn(VmId vm, VmId successor) {
        latest(vm)
                .map(change -> change.spec.disk())
                .filter(disk -> disk.place() == SimImages.SHARED)
                .ifPresent(disk -> inherited.put(successor, disk));
    }

    /** Runs {@code virsh start} for each inactive VM that the host has a definition of. */
    public void startStored(SimHost host) {
        if (isUsable(host) && host.config.hook().isAsked()) {
            recovery.domains(host).stored.keySet().forEach(vm -> host.vms.start(vm, SimCell.MILLI, SimCell.MILLI));
        }
    }

    public Optional<SimHost> lastHost(VmId vm) {
        return latest(vm).map(change -> change.host);
    }

    void movedTo(SimHost host, VmId vm) {
        latest(vm).filter(last -> last.host != host).ifPresent(last -> {
            movedOn.add(last);
            // The operator has moved the VM before anybody could know of its undefine.
            last.leavesSpare |= last.kind == Kind.UNDEFINE && !last.isKnownTo(host);
        });
    }

    BooleanSupplier whileItRuns(SimHost host, VmId vm) {
        long id = host.vms.domainId(vm);
        return () -> host.vms.domainId(vm) == id && recovery.domains(host).isSettled(vm);
    }

    private Image firstDisk(SimHost host, VmId vm, Setup setup) {
        return Optional.ofNullable(inherited.remove(vm))
                .orElseGet(() -> images.create(setup.local() ? host.index : SimImages.SHARED));
    }

    private void switchDisk(Kind kind, SimHost host, VmSpec before, Image disk) {
        VmId vm = before.vm();
        SimDomains domains = recovery.domains(host);
        VmSpec spec = images.write(vm, disk, before.persistent());
        domains.live.put(vm, spec);
        images.modify(disk);
        domains.stored.replace(vm, spec);
        BooleanSupplier runs = whileItRuns(host, vm);
        // The VM has gone on elsewhere, so the cell never learns what became of this fenced copy.
        boolean isFenced = history.last(vm, change -> change.kind == Kind.RUN)
                .filter(run -> run.host != host)
                .isPresent();
        history.add(kind, host, spec, () -> !isFenced && (runs.getAsBoolean() || spec.equals(domains.stored.get(vm))));
        domains.changed();
    }

    private Optional<VmSpec> idle(SimHost host, VmId vm) {
        SimDomains domains = recovery.domains(host);
        return domains.running(vm)
                .filter(spec -> isUsable(host)
                        && !domains.hasJob(vm)
                        && !host.vms.leaving.contains(vm)
                        && !cell.oracle.fates.isStoppedByOwner(vm));
    }

    private Optional<VmChange> latest(VmId vm) {
        return history.last(vm, change -> change.kind != Kind.DETAIL);
    }

    private boolean isDown(VmId vm) {
        return !editedInAdvance.contains(vm) && isInactive(vm);
    }

    private boolean isInactive(VmId vm) {
        return cell.hosts().stream().noneMatch(host -> host.vms.isActive(vm));
    }

    private static boolean isUsable(SimHost host) {
        return host.up && host.responds() && !host.vms.libvirtHangs;
    }
}
