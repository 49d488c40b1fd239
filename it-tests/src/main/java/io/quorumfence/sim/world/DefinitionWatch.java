package io.quorumfence.sim.world;

import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.VmChange.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Judges each start by what really happened to the VM: none on a superseded definition or on another VM's disk. */
final class DefinitionWatch {
    private final SimCell cell;
    private final SimRecovery recovery;
    private final VmHistory history;
    private final List<Predicate<VmId>> requests = new ArrayList<>();

    DefinitionWatch(SimCell cell, SimRecovery recovery) {
        this.cell = cell;
        this.recovery = recovery;
        history = recovery.history;
    }

    /**
     * While a request to start a VM is open, its owner's last stop does not count. An undefine or an edit still does.
     */
    void requested(Predicate<VmId> isOpenFor) {
        requests.add(isOpenFor);
    }

    /** Recovery hands the VM to libvirt. */
    void startsByRecovery(SimHost on, VmSpec spec) {
        String start = "recovery starts " + spec + " on " + on.id;
        if (!spec.disk().isOn(on) || recovery.domains(on).otherExportNs <= cell.time.nowNs()) {
            cell.oracle.broken("DISK", start + ", which has another file of that name");
        }
        boolean isRequested = requests.stream().anyMatch(isOpenFor -> isOpenFor.test(spec.vm()));
        if (!isRequested && history.of(spec.vm()).isEmpty()) {
            cell.oracle.broken("OWNER", start + ", which has never run");
        }
        List<VmChange> later = after(spec).stream()
                .filter(change -> !isRequested || (change.kind != Kind.STOP && !change.leavesSpare))
                .toList();
        Optional<VmChange> newest = later.stream().reduce((older, newer) -> newer);
        if (newest.filter(change -> isBelow(spec.disk(), change.spec)).isPresent()) {
            cell.oracle.broken("DISK", start + ", which is a backing file since " + later.get(0));
        }
        judge(on, spec, later, start);
        judgeDisk(on, spec, start);
    }

    /** The hook finds no other VM on the disk of one that somebody starts. */
    void admitsDisk(SimHost on, VmId vm, SimImages.Image disk) {
        judgeDisk(on, new VmSpec(vm, 0, disk, false), "the hook of " + on.id + " admits " + vm + " on " + disk.path());
    }

    private void judgeDisk(SimHost on, VmSpec spec, String start) {
        for (SimHost host : cell.hosts()) {
            host.vms.all().stream()
                    .filter(other -> !other.equals(spec.vm()))
                    .flatMap(other -> recovery.domains(host).running(other).stream())
                    .filter(other -> uses(other, spec.disk()) || uses(spec, other.disk()))
                    .forEach(other ->
                            judge(on, spec.vm(), "DISK", history.from(other.vm(), DefinitionWatch::isRun), start));
        }
    }

    /** An enforcing hook lets a start by hand or by autostart pass. */
    void startsByHand(SimHost on, VmSpec spec) {
        VmId vm = spec.vm();
        boolean wasTakenAway = history.last(vm, change -> change.host == on)
                        .filter(change -> !change.endsTheWish() && change.spec.equals(spec))
                        .isPresent()
                && history.last(vm, change -> change.host == on && isRun(change))
                        .filter(VmChange::isNoticed)
                        .isPresent();
        if (!on.spares(vm)) {
            List<VmChange> later = after(spec).stream()
                    .filter(change -> change.kind != Kind.STOP)
                    .toList();
            judge(
                    on,
                    spec,
                    wasTakenAway ? later : sinceLeaving(spec.disk(), later),
                    "the hook of " + on.id + " admits " + spec);
        }
    }

    /**
     * The changes that outdate the definition of a VM that was stopped on its host, or migrated away. An owner may
     * start such a definition as long as the VM has not left its disk.
     */
    private static List<VmChange> sinceLeaving(SimImages.Image disk, List<VmChange> changes) {
        int first = changes.size();
        while (first > 0 && !changes.get(first - 1).spec.disk().equals(disk)) {
            first--;
        }
        return changes.subList(first, changes.size());
    }

    /** Recovery has undefined the VM on the host. */
    void removedByRecovery(SimHost on, VmSpec spec) {
        VmId vm = spec.vm();
        boolean isStored = cell.hosts().stream()
                .anyMatch(host -> recovery.domains(host).stored(vm).isPresent());
        boolean isPersistent = history.last(vm, DefinitionWatch::isRun)
                .map(run -> run.spec.persistent())
                .orElse(true);
        // The catalog still has the newer definition that a restore has taken from another host.
        boolean isRestoredAway = cell.hosts().stream()
                .anyMatch(host -> host != on && recovery.domains(host).wentBack.contains(vm));
        // The VM ended with this host's shutdown before an agent saw it arrive, so the catalog has its earlier host.
        boolean isRunMissed = history.last(vm, DefinitionWatch::isRun)
                .filter(run -> run.host == on && run.isMigration && !run.isNoticed() && on.tmpfs.isShuttingDown)
                .isPresent();
        if (isPersistent
                && !isRestoredAway
                && !isRunMissed
                && !isStored
                && history.last(vm, change -> change.kind == Kind.UNDEFINE).isEmpty()) {
            cell.oracle.broken("DEFINITION", "recovery removes " + spec + " from " + on.id + ", its last definition");
        }
    }

    /** What has happened since the VM last ran, or was edited, with this definition. */
    private List<VmChange> after(VmSpec spec) {
        if (history.of(spec.vm()).stream().noneMatch(change -> change.spec.equals(spec))) {
            return List.of(); // an edit that its owner made in advance on another host
        }
        return history
                .from(
                        spec.vm(),
                        change -> change.spec.equals(spec)
                                && !change.endsTheWish()
                                && change.kind != Kind.JOB
                                && change.kind != Kind.DETAIL)
                .stream()
                .skip(1)
                .filter(change -> change.kind != Kind.DETAIL)
                .toList();
    }

    /** A block job makes a start wrong only once it has switched the disk, but its beginning is warning enough. */
    private void judge(SimHost on, VmSpec spec, List<VmChange> later, String start) {
        boolean hasChanged = later.stream().anyMatch(change -> !change.spec.equals(spec));
        if (hasChanged || later.stream().anyMatch(VmChange::endsTheWish)) {
            List<VmChange> warnings = later.stream()
                    .filter(change -> hasChanged || change.kind != Kind.JOB)
                    .toList();
            judge(on, spec.vm(), later.get(later.size() - 1).endsTheWish() ? "OWNER" : "DEFINITION", warnings, start);
        }
    }

    private void judge(SimHost on, VmId vm, String invariant, List<VmChange> warnings, String start) {
        warnings.stream()
                .filter(change -> change.isKnownTo(on))
                .findFirst()
                .ifPresentOrElse(
                        change -> cell.oracle.broken(invariant, start + " in spite of " + change),
                        () -> cell.oracle.excuses.use(Limit.CATALOG_BEHIND, start, vm));
    }

    private static boolean isRun(VmChange change) {
        return change.kind == Kind.RUN;
    }

    private boolean uses(VmSpec spec, SimImages.Image image) {
        return recovery.images.chain(spec.disk()).contains(image);
    }

    private boolean isBelow(SimImages.Image image, VmSpec spec) {
        return !spec.disk().equals(image) && uses(spec, image);
    }
}
