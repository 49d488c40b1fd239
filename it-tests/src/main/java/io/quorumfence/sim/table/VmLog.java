package io.quorumfence.sim.table;

import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimRecovery;
import io.quorumfence.sim.world.VmSpec;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Follows what the users of each VM see. A VM whose disk hangs is down. */
final class VmLog {
    private static final long LATE_NS = 120 * Site.SECOND;

    /** What the operator expects of a VM. */
    enum Wish {
        RUNNING,
        /** A stop was ordered and not confirmed. The VM may stay down only if that order has ended it. */
        STOPPING,
        STOPPED,
        /** The cell is shutting down, off or booting. */
        NONE
    }

    private final SimCell cell;
    private final SimRecovery recovery;
    private final Predicate<SimHost> hangs;
    private final Map<VmId, Optional<SimHost>> places = new TreeMap<>();
    private final Map<VmId, Wish> wishes = new HashMap<>();
    private final Map<VmId, VmSpec> edits = new HashMap<>();
    private final Map<VmId, Long> downSinceNs = new HashMap<>();
    /** VMs that a fault has ended, until that shows. */
    private final Set<VmId> hit = new HashSet<>();
    /** Hosts whose VMs will never get their disks back there. */
    private final Set<SimHost> diskless = new HashSet<>();

    private final Set<Harm> harms = EnumSet.noneOf(Harm.class);
    private boolean excusesShutdowns;
    private int changes;

    VmLog(SimCell cell, SimRecovery recovery, Predicate<SimHost> hangs) {
        this.cell = cell;
        this.recovery = recovery;
        this.hangs = hangs;
        cell.hosts().forEach(host -> host.vms.all().forEach(vm -> wish(vm, Wish.RUNNING)));
    }

    void hit(Collection<VmId> vms) {
        hit.addAll(vms);
    }

    void disksLost(SimHost host) {
        diskless.add(host);
    }

    /** An operator's command may shut guests or hosts down in this run. */
    void excuseShutdowns() {
        excusesShutdowns = true;
    }

    void wish(VmId vm, Wish wish) {
        wishes.put(vm, wish);
        places.putIfAbsent(vm, Optional.empty());
    }

    void replaceWishes(Wish old, Wish next) {
        wishes.replaceAll((vm, wish) -> wish == old ? next : wish);
    }

    void mustRunAs(VmSpec edited) {
        edits.put(edited.vm(), edited);
    }

    void noneMayRun() {
        if (places.values().stream().anyMatch(Optional::isPresent)) {
            harms.add(Harm.UNDONE);
        }
    }

    void look() {
        places.replaceAll(this::follow);
    }

    private Optional<SimHost> follow(VmId vm, Optional<SimHost> before) {
        long nowNs = cell.time.nowNs();
        Optional<SimHost> now = hostOf(vm);
        changes += now.equals(before) ? 0 : 1;
        // In a switch-over the guest is paused, and not stopped.
        boolean switches =
                now.isEmpty() && !hit.contains(vm) && cell.hosts().stream().anyMatch(host -> host.vms.isArriving(vm));
        if (now.isEmpty() && !switches && before.isPresent() && !hit.remove(vm) && !mayEnd(vm, before.get())) {
            harms.add(Harm.STOPPED);
        }
        if (now.isPresent() && (wishes.get(vm) == Wish.STOPPED || lacksEdit(vm, now.get()))) {
            harms.add(Harm.UNDONE);
        }
        boolean works = now.isPresent()
                && !hit.contains(vm)
                && !hangs.test(now.get())
                && !now.get().isFrozen();
        if (!works && isWanted(vm)) {
            downSinceNs.putIfAbsent(vm, nowNs);
        } else if (downSinceNs.containsKey(vm) && nowNs - downSinceNs.remove(vm) > LATE_NS) {
            harms.add(Harm.LATE);
        }
        return switches ? before : now;
    }

    private Optional<SimHost> hostOf(VmId vm) {
        for (SimHost host : cell.hosts()) {
            if (host.vms.isRunning(vm) && !host.vms.isArriving(vm)) {
                return Optional.of(host);
            }
        }
        return Optional.empty();
    }

    private boolean mayEnd(VmId vm, SimHost host) {
        boolean wasOrdered = recovery.stops.endedNs.remove(vm) != null || host.tmpfs.isShuttingDown;
        return diskless.contains(host) || (excusesShutdowns && wasOrdered);
    }

    private boolean lacksEdit(VmId vm, SimHost host) {
        return edits.containsKey(vm)
                && recovery.domains(host)
                        .running(vm)
                        .filter(spec -> !spec.equals(edits.get(vm)))
                        .isPresent();
    }

    private boolean isWanted(VmId vm) {
        Wish wish = wishes.get(vm);
        return wish == Wish.RUNNING || (wish == Wish.STOPPING && !cell.oracle.fates.isStoppedByOwner(vm));
    }

    int down() {
        return downSinceNs.size();
    }

    /** How often a VM has started, ended or moved. */
    int changes() {
        return changes;
    }

    Set<Harm> harms() {
        Set<Harm> all = EnumSet.noneOf(Harm.class);
        all.addAll(harms);
        if (down() > 0) {
            all.add(Harm.DOWN);
        }
        if (!cell.oracle.violations.isEmpty()) {
            all.add(Harm.UNSAFE);
        }
        return all;
    }
}
