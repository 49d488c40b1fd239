package io.quorumfence.sim.table;

import io.quorumfence.model.VmId;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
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

    private final SimCell cell;
    private final Predicate<SimHost> hangs;
    private final Map<VmId, Optional<SimHost>> places = new TreeMap<>();
    private final Map<VmId, Long> downSinceNs = new HashMap<>();
    /** VMs that a fault has ended, until that shows. */
    private final Set<VmId> hit = new HashSet<>();
    /** Hosts whose VMs will never get their disks back there. */
    private final Set<SimHost> diskless = new HashSet<>();

    private final Set<Harm> harms = EnumSet.noneOf(Harm.class);

    VmLog(SimCell cell, Predicate<SimHost> hangs) {
        this.cell = cell;
        this.hangs = hangs;
        cell.hosts().forEach(host -> host.vms.all().forEach(vm -> places.put(vm, Optional.of(host))));
    }

    void hit(Collection<VmId> vms) {
        hit.addAll(vms);
    }

    void disksLost(SimHost host) {
        diskless.add(host);
    }

    void look() {
        places.replaceAll(this::follow);
    }

    private Optional<SimHost> follow(VmId vm, Optional<SimHost> before) {
        long nowNs = cell.time.nowNs();
        Optional<SimHost> now = cell.hosts().stream()
                .filter(host -> host.vms.isRunning(vm) && !host.vms.isArriving(vm))
                .findFirst();
        if (now.isEmpty() && before.isPresent() && !hit.remove(vm) && !diskless.contains(before.get())) {
            harms.add(Harm.STOPPED);
        }
        if (now.filter(host -> !hit.contains(vm) && !hangs.test(host) && !host.isFrozen())
                .isEmpty()) {
            downSinceNs.putIfAbsent(vm, nowNs);
        } else if (downSinceNs.containsKey(vm) && nowNs - downSinceNs.remove(vm) > LATE_NS) {
            harms.add(Harm.LATE);
        }
        return now;
    }

    int down() {
        return downSinceNs.size();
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
