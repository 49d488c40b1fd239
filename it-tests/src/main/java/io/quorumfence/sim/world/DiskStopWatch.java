package io.quorumfence.sim.world;

import io.quorumfence.agent.diskwatch.core.RunningVm;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;
import io.quorumfence.sim.world.SimDiskPaths.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks, by the true state of the paths, that a VM is stopped for its disk only after another host has been better off
 * for {@code lostAfter}, and that no guest stays paused on a disk that works.
 */
final class DiskStopWatch {
    /** The watch samples: it may miss a change at home or at a peer for this long. */
    private static final long OWN_LAG_NS = 4_000 * SimCell.MILLI;

    private static final long PEER_LAG_NS = 6_000 * SimCell.MILLI;
    private static final long SLACK_NS = 1_000 * SimCell.MILLI;
    private static final long RESUME_NS = 15_000 * SimCell.MILLI;

    private static final long RESETS_APART_NS = 50_000 * SimCell.MILLI;

    private record Place(SimHost host, VmId vm) {}

    /** When each state was last true of one host's path to one disk. */
    private static final class History {
        long wellNs = Sightings.NEVER;
        long badNs = Sightings.NEVER;
        long failedNs = Sightings.NEVER;
        long excusedNs = Sightings.NEVER;
        long notWorseNs;
        long notWaitingNs;
    }

    private final SimCell cell;
    private final Map<Place, History> paths = new HashMap<>();
    private final Set<Place> justified = new HashSet<>();
    /** The incarnations whose agents have accepted a request of the disk watch for a reset. */
    private final Set<Incarnation> resetLives = new HashSet<>();
    /** When each host's disk watch has last made such a request. */
    private final Map<SimHost, Long> resetNs = new HashMap<>();

    int stops;

    DiskStopWatch(SimCell cell) {
        this.cell = cell;
    }

    private History of(SimHost host, VmId vm) {
        return paths.computeIfAbsent(new Place(host, vm), place -> {
            History history = new History();
            history.notWorseNs = cell.time.nowNs();
            history.notWaitingNs = cell.time.nowNs();
            return history;
        });
    }

    void look() {
        long nowNs = cell.time.nowNs();
        for (VmId vm : cell.oracle.fates.lastHosts().keySet()) {
            for (SimHost host : cell.hosts()) {
                Path path = cell.disks.of(host).pathOf(vm);
                History history = of(host, vm);
                boolean reads = path == Path.WELL || path == Path.FULL;
                history.wellNs = reads && host.powered ? nowNs : history.wellNs;
                history.badNs = reads ? history.badNs : nowNs;
                history.failedNs = path == Path.FAILS || path == Path.FROZEN ? nowNs : history.failedNs;
            }
            cell.hosts().forEach(host -> follow(host, vm, nowNs));
        }
    }

    private void follow(SimHost host, VmId vm, long nowNs) {
        History history = of(host, vm);
        boolean isWorse = nowNs - history.badNs <= OWN_LAG_NS
                && cell.hosts().stream().anyMatch(peer -> peer != host && nowNs - of(peer, vm).wellNs <= PEER_LAG_NS);
        history.notWorseNs = isWorse ? history.notWorseNs : nowNs;
        SimGuestDisks disks = cell.disks.of(host);
        boolean waits = disks.pauseOf(vm) == RunningVm.Pause.IO_ERROR
                && disks.pathOf(vm) == Path.WELL
                && !disks.hasBrokenHandle(vm)
                && host.agent.isResponsive()
                && host.holdsLease()
                && !host.vms.libvirtHangs
                && !host.vms.leaving.contains(vm)
                && !host.config.reaction().shadow()
                && !justified.contains(new Place(host, vm));
        history.notWaitingNs = waits ? history.notWaitingNs : nowNs;
        if (nowNs - history.notWaitingNs > RESUME_NS) {
            String what = vm + " stays paused on " + host.id + " although its disk works";
            Optional<Limit> limit =
                    Optional.ofNullable(cell.oracle.latest()).flatMap(record -> limitOfOtherOwner(record, host, vm));
            if (limit.isPresent()) {
                history.excusedNs = nowNs;
                cell.oracle.excuses.use(limit.get(), what, vm);
            } else if (nowNs - history.excusedNs > RESUME_NS) {
                cell.oracle.broken("RESUME", what);
            }
        }
    }

    /** The destination of a failed migration owns the VM until the cell can record that it does not run it. */
    private Optional<Limit> limitOfOtherOwner(CellRecord record, SimHost host, VmId vm) {
        return cell.hosts().stream()
                .filter(other -> other != host)
                .filter(other -> record.openPermits(vm).stream()
                        .anyMatch(permit ->
                                !permit.isMove() && permit.destination().equals(other.id)))
                .flatMap(other -> new Obstacles(cell, record).ofVm(vm, other).stream())
                .findFirst();
    }

    private boolean isWorseOff(SimHost host, VmId vm) {
        History history = of(host, vm);
        long nowNs = cell.time.nowNs();
        long lostNs = cell.disks.lostAfter.map(Duration::toNanos).orElse(Long.MAX_VALUE);
        return nowNs - history.notWorseNs >= lostNs - SLACK_NS && nowNs - history.failedNs <= OWN_LAG_NS;
    }

    private boolean needsNewProcess(SimHost host, VmId vm) {
        long wellForNs = cell.time.nowNs() - of(host, vm).badNs;
        return cell.disks.of(host).hasBrokenHandle(vm)
                && cell.disks
                        .lostAfter
                        .filter(after -> wellForNs >= after.toNanos())
                        .isPresent();
    }

    boolean hasJustLackedDisk(SimHost host) {
        return cell.oracle.fates.lastHosts().keySet().stream()
                .anyMatch(vm -> cell.time.nowNs() - of(host, vm).badNs <= OWN_LAG_NS + PEER_LAG_NS);
    }

    /** The disk watch asks for a stop. */
    void asked(SimHost host, VmId vm) {
        if (isWorseOff(host, vm) || needsNewProcess(host, vm)) {
            justified.add(new Place(host, vm));
        } else {
            justified.remove(new Place(host, vm));
        }
    }

    /**
     * The disk watch asks for a reset. That needs every VM to hang, and no other such reset just before.
     *
     * @param request hands the request to the agent, which may refuse it
     */
    void resetAsked(SimHost host, Runnable request) {
        long nowNs = cell.time.nowNs();
        long lostNs = cell.disks.lostAfter.orElseThrow().toNanos();
        if (host.vms.all().stream().anyMatch(vm -> nowNs - of(host, vm).notWorseNs < lostNs - SLACK_NS)) {
            cell.oracle.broken("STOP", host.id + " resets itself for its disks, and no rule required it");
        }
        resetNs.put(host, nowNs);
        if (resetNs.values().stream()
                        .filter(atNs -> nowNs - atNs < RESETS_APART_NS)
                        .count()
                > 1) {
            cell.oracle.broken("STOP", host.id + " resets itself for its disks just after another host");
        }
        boolean wasLatched = host.isLatched();
        request.run();
        // An agent that pauses within this step stores its lease expiry when it goes on.
        boolean isPaused = host.agent.isUp() && !host.agent.isResponsive();
        if (!wasLatched && (host.isLatched() || isPaused)) {
            resetLives.add(host.tmpfs.incarnation);
        }
    }

    /** Whether the host has latched for a reset because none of its VMs has worked for {@code lostAfter}. */
    boolean isBeingReset(SimHost host) {
        return host.isLatched() && resetLives.contains(host.tmpfs.incarnation);
    }

    void stopping(SimHost host, List<VmId> vms) {
        for (VmId vm : vms) {
            stops++;
            cell.oracle.stops.stopped++;
            if (justified.contains(new Place(host, vm))) {
                cell.oracle.excuses.use(Limit.DISK_LOST, "stop of " + vm + " on " + host.id, vm);
            } else {
                cell.oracle.stops.needless++;
                cell.oracle.broken("STOP", vm + " on " + host.id + " stopped for its disk, and no rule required it");
            }
        }
    }
}
