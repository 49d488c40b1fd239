package io.quorumfence.sim.schedule;

import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimDiskPaths.Path;
import io.quorumfence.sim.world.SimGuestDisks;
import io.quorumfence.sim.world.SimHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Which cells run the disk watch, and how the VMs' storage fails. Drawn aside: the schedule stays as it is. */
public final class DiskDraw {
    private static final int ONE_IN = 10;
    private static final long SALT = 0xD15C;
    private static final Duration LOST_AFTER = Duration.ofSeconds(8);
    private static final long LONGEST_NS = 45_000 * SimCell.MILLI;
    /** No host resets itself for its disks in the first minute of its peers' agents. */
    private static final long WITH_RESETS_NS = 90_000 * SimCell.MILLI;

    private static final Path[] FAULTS = {Path.FAILS, Path.FAILS, Path.FAILS, Path.HANGS, Path.FULL, Path.FROZEN};

    private final SimCell cell;
    private final SplittableRandom random;
    private final long untilNs;

    private DiskDraw(SimCell cell, SplittableRandom random, long untilNs) {
        this.cell = cell;
        this.random = random;
        this.untilNs = untilNs;
    }

    /** Returns when the faults end. They may outlast the schedule's own, because a stop takes longer than a fence. */
    public static long apply(Schedule schedule, SimCell cell) {
        SplittableRandom aside = new SplittableRandom(schedule.seed() * 31 + SALT);
        if (schedule.story() != Story.ANY || aside.nextInt(schedule.installed() ? ONE_IN / 2 : ONE_IN) != 0) {
            return schedule.faultsUntilNs();
        }
        cell.disks.resetsHosts =
                schedule.installed() && new SplittableRandom(schedule.seed() * 37 + SALT).nextInt(4) == 0;
        long untilNs = Math.max(schedule.faultsUntilNs(), cell.disks.resetsHosts ? WITH_RESETS_NS : LONGEST_NS);
        new DiskDraw(cell, aside, untilNs).draw(schedule.vms());
        return untilNs;
    }

    private void draw(int hostsWithVms) {
        cell.disks.turnOn(
                random.nextInt(8) == 0 && !cell.disks.resetsHosts ? Optional.empty() : Optional.of(LOST_AFTER));
        if (random.nextBoolean()) {
            cell.hosts().forEach(host -> cell.disks.of(host).quirks.add(SimGuestDisks.Quirk.PAUSES_ON_ERROR));
        }
        long fromNs = random.nextLong(Schedule.WARM_UP_NS, untilNs / 2);
        Path fault = cell.disks.resetsHosts ? Path.HANGS : FAULTS[random.nextInt(FAULTS.length)];
        int reach = random.nextInt(4);
        SimHost victim = cell.host(random.nextInt(hostsWithVms));
        for (SimHost host : reach == 0 ? cell.hosts() : List.of(victim)) {
            strike(host, fault, reach == 1, fromNs + random.nextLong(2_000 * SimCell.MILLI));
        }
    }

    /** In half of the cases the fault changes its kind on the way, or pauses. */
    private void strike(SimHost host, Path fault, boolean withQuorumStorages, long fromNs) {
        long toNs = random.nextBoolean() ? untilNs - 1 : random.nextLong(fromNs + 1, untilNs);
        SimGuestDisks disks = cell.disks.of(host);
        cell.time.at(fromNs, () -> toggle(host, fault, withQuorumStorages, 1));
        if (random.nextBoolean()) {
            long changeNs = random.nextLong(fromNs, toNs);
            Path other = List.of(Path.values()).get(random.nextInt(Path.values().length));
            cell.time.at(changeNs, () -> disks.set(other));
            cell.time.at(random.nextLong(changeNs, toNs), () -> disks.set(fault));
        }
        cell.time.at(toNs, () -> toggle(host, Path.WELL, withQuorumStorages, -1));
    }

    private void toggle(SimHost host, Path path, boolean withQuorumStorages, int by) {
        cell.disks.of(host).set(path);
        for (int storage = 0; withQuorumStorages && storage < cell.storages().size(); storage++) {
            cell.faults.fail(host.index, storage, by);
        }
        cell.lasts(by);
    }
}
