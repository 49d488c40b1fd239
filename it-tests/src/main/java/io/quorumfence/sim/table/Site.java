package io.quorumfence.sim.table;

import io.quorumfence.model.VmId;
import io.quorumfence.sim.schedule.GuideSettings;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimDiskPaths;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimOwners;
import io.quorumfence.sim.world.SimPlanner;
import io.quorumfence.sim.world.SimRecovery;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/**
 * A cell as the install guide leaves it, with several VMs on each host and coordinators on three, and what can
 * happen to it. A boot takes two minutes, SSH needs a network, and the BMCs are behind the management switch.
 */
final class Site {
    static final long SECOND = 1_000 * SimCell.MILLI;
    static final int VMS_PER_HOST = 3;
    static final int BOOT_SECONDS = 120;
    static final int MANAGEMENT = 0;
    static final int STORAGE = 1;

    /** On the first hosts, which are those that the faults strike. */
    private static final int COORDINATORS = 3;

    private static final long FOR_GOOD = Long.MAX_VALUE / 4;
    private static final long LOOK_NS = SECOND / 4;
    private static final int LONGEST_RUN_SECONDS = 3_600;

    final SimCell cell;
    final VmLog vms;
    final SimRecovery recovery;
    final Operator operator;
    final Settling settling;
    private final Map<SimHost, SimPlanner> coordinators = new LinkedHashMap<>();
    /** Names a host once for each fault that has cut its feed. */
    private final List<SimHost> withoutFeed = new ArrayList<>();

    private final int[] stalls;
    private final int[][] unplugged;
    private int managementOutages;
    private int waits;

    /** @param preparation runs once the VMs do, 8 s before the first fault */
    Site(Layout layout, Consumer<Site> preparation, boolean tracing) {
        cell = new SimCell(GuideSettings.configs(layout.hosts(), false, layout.hasBmcs()), 42, tracing);
        stalls = new int[cell.size()];
        unplugged = new int[cell.size()][2];
        cell.tickNs = 100 * SimCell.MILLI;
        cell.quietTickNs = 250 * SimCell.MILLI;
        cell.ssh.lost = 0;
        cell.failedStarts = 0;
        cell.hosts().forEach(host -> host.leastWatchdogSeconds = 1);
        cell.powerOnAll();
        run(6);
        cell.bootFloorNs = BOOT_SECONDS * SECOND;
        recovery = new SimRecovery(cell);
        recovery.moves = GuideSettings.MOVES;
        recovery.owners.setups = vm -> SimOwners.Setup.PLAIN;
        for (SimHost host : cell.hosts()) {
            host.sshOpen = true;
            host.vms.heardEnds = 1;
            IntStream.range(0, VMS_PER_HOST).forEach(number -> host.adopt(vm(host, number)));
        }
        vms = new VmLog(cell, recovery, host -> stalls[host.index] > 0);
        settling = new Settling(cell, vms);
        operator = new Operator(this);
        preparation.accept(this);
        cell.disks.turnOn(Optional.of(GuideSettings.LOST_AFTER));
        look();
        run(8);
        cell.gated = true;
    }

    /** One of the VMs that the host has at first. */
    static VmId vm(SimHost host, int number) {
        return new VmId(new UUID(8, 10L * (host.index + 1) + number));
    }

    private void look() {
        // A reset that was under way must not boot a host that has no power.
        withoutFeed.forEach(host -> host.powerOff("it has no feed"));
        for (SimHost host : cell.hosts()) {
            if (host.up && !host.isFrozen() && host.index < COORDINATORS) {
                coordinators.computeIfAbsent(host, booted -> recovery.startCoordinator(host.index));
            } else {
                killCoordinator(host);
            }
            // On a hard mount, a qemu that is killed waits for its writes.
            host.vms.stuckOnKill = stalls[host.index] > 0;
        }
        vms.look();
        cell.oracle.look();
        cell.time.after(LOOK_NS, this::look);
    }

    private void killCoordinator(SimHost host) {
        Optional.ofNullable(coordinators.remove(host)).ifPresent(SimPlanner::kill);
    }

    Optional<SimPlanner> lastCoordinator() {
        return coordinators.values().stream()
                .filter(coordinator -> coordinator.planner().isCurrent())
                .reduce((earlier, later) -> later);
    }

    boolean runs(SimPlanner coordinator) {
        return coordinators.containsValue(coordinator);
    }

    /** Runs until the result can no longer change. */
    void settle() {
        if (!await(LONGEST_RUN_SECONDS, () -> !cell.oracle.violations.isEmpty() || (settling.isOver() && waits == 0))) {
            cell.oracle.broken("I7", "the cell has not come to rest within an hour");
        }
    }

    /** Acts as soon as it is so. The run does not end before. */
    void waitFor(BooleanSupplier so, Runnable action) {
        if (so.getAsBoolean()) {
            after(0, action);
        } else {
            waits++;
            cell.time.after(LOOK_NS, () -> {
                waits--;
                waitFor(so, action);
            });
        }
    }

    void run(int seconds) {
        cell.run(seconds * 1_000L);
    }

    /** Runs until it is so, for at most so many seconds. */
    boolean await(int seconds, BooleanSupplier so) {
        for (int spent = 0; spent < seconds && !so.getAsBoolean(); spent++) {
            run(1);
        }
        return so.getAsBoolean();
    }

    void after(int seconds, Runnable action) {
        settling.expectChange(seconds);
        cell.time.after(seconds * SECOND, action);
    }

    /** Calls the toggle with 1 now, and with -1 later. */
    void during(int seconds, IntConsumer toggle) {
        toggle.accept(1);
        after(seconds, () -> toggle.accept(-1));
    }

    /** The same for each host. */
    void everywhere(int seconds, ObjIntConsumer<SimHost> toggle) {
        during(seconds, by -> cell.hosts().forEach(host -> toggle.accept(host, by)));
    }

    /** The machine goes off, and its BMC says so. */
    void switchOff(SimHost host) {
        vms.hit(host.vms.all());
        killCoordinator(host);
        host.powerOff("a fault");
    }

    /** Its BMC goes with it, and it stays off. */
    void cutFeed(SimHost host) {
        switchOff(host);
        withoutFeed.add(host);
        silenceBmcs();
    }

    /** The host boots when its feed returns. */
    void cutFeed(SimHost host, int seconds) {
        cutFeed(host);
        after(seconds, () -> {
            withoutFeed.remove(host);
            silenceBmcs();
            switchOn(host);
        });
    }

    void switchOn(SimHost host) {
        if (!withoutFeed.contains(host)) {
            cell.power.switchOn(host);
        }
    }

    void hangKernel(SimHost host) {
        vms.hit(host.vms.all());
        freeze(host, FOR_GOOD);
    }

    void freeze(SimHost host, long forNs) {
        killCoordinator(host);
        host.freeze(forNs, false);
    }

    void crashQemu(SimHost host) {
        host.vms.all().stream().findFirst().filter(vm -> !host.isFrozen()).ifPresent(vm -> {
            vms.hit(List.of(vm));
            host.vms.crash(vm);
            vms.look(); // it may be back before the next look
        });
    }

    /** Drains the host and shuts it down. If it is not empty after 30 s, the operator gives up and resumes it. */
    void maintain(SimHost host) {
        if (!host.up || host.isFrozen()) {
            return;
        }
        coordinators.values().stream().findFirst().ifPresent(coordinator -> coordinator.drain(host, "maintenance"));
        await(30, host.vms::isEmpty);
        run(3);
        if (host.vms.isEmpty() && vms.down() == 0) {
            host.shutDown(FOR_GOOD);
            run(6);
        } else {
            coordinators.values().stream().findFirst().ifPresent(coordinator -> coordinator.resume(host, false));
        }
    }

    void managementSwitch(int by) {
        cell.hosts().forEach(host -> cable(host, MANAGEMENT, by));
        managementOutages += by;
        silenceBmcs();
    }

    private void silenceBmcs() {
        cell.power.silent.clear();
        (managementOutages > 0 ? cell.hosts() : withoutFeed).forEach(host -> cell.power.silent.add(host.id));
    }

    void storagePort(SimHost host, int by) {
        cable(host, STORAGE, by);
        stall(host, by);
    }

    /** The quorum storages and the VMs' disks hang. */
    void stall(SimHost host, int by) {
        cell.hangAll(host, by);
        stalls[host.index] += by;
        cell.disks.of(host).set(stalls[host.index] > 0 ? SimDiskPaths.Path.HANGS : SimDiskPaths.Path.WELL);
        if (stalls[host.index] == 0) {
            host.vms.release();
        }
    }

    void cable(SimHost host, int plane, int by) {
        cell.cut(host, plane, by);
        unplugged[host.index][plane] += by;
        for (SimHost from : cell.hosts()) {
            for (SimHost to : cell.hosts()) {
                cell.ssh.cut(from, to, isCut(from, to, MANAGEMENT) && isCut(from, to, STORAGE));
            }
        }
    }

    private boolean isCut(SimHost from, SimHost to, int plane) {
        return unplugged[from.index][plane] + unplugged[to.index][plane] > 0;
    }
}
