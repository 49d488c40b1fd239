package io.quorumfence.sim.schedule;

import io.quorumfence.model.Claim;
import io.quorumfence.record.CellRecord;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimCeph;
import io.quorumfence.sim.world.SimHost;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Which cells have the blocklist guard, and when their monitors fail. Drawn aside: the schedule stays as it is. */
public final class BlocklistDraw {
    private static final int ONE_IN = 16;
    /** Chosen so that the cells of {@code regression-seeds.txt} run as they did when they failed. */
    private static final long SALT = 246;

    private BlocklistDraw() {}

    public static void apply(Schedule schedule, SimCell cell) {
        SplittableRandom aside = new SplittableRandom(schedule.seed() * 31 + SALT);
        if (schedule.story() != Story.ANY || aside.nextInt(schedule.installed() ? ONE_IN / 2 : ONE_IN) != 0) {
            return;
        }
        SplittableRandom disks = new SplittableRandom(schedule.seed() * 37 + SALT);
        if (disks.nextInt(4) == 0) {
            cell.ceph.turnOn();
        } else {
            cell.ceph.turnOnWithDisks();
            attachOtherDisks(cell, disks);
        }
        if (aside.nextBoolean()) {
            SimCeph.Monitors how = aside.nextBoolean() ? SimCeph.Monitors.DENY : SimCeph.Monitors.HANG;
            long fromNs = aside.nextLong(Schedule.WARM_UP_NS, schedule.faultsUntilNs());
            long forNs = 1 + aside.nextLong(schedule.faultsUntilNs() - fromNs);
            cell.time.after(fromNs, () -> cell.ceph.failFor(how, forNs));
        }
    }

    /** In one cell in three, a host that is claimed and still runs gets a disk outside Ceph for one of its VMs. */
    private static void attachOtherDisks(SimCell cell, SplittableRandom aside) {
        if (aside.nextInt(3) == 0) {
            attachWhenClaimed(cell);
        }
    }

    private static void attachWhenClaimed(SimCell cell) {
        CellRecord record = cell.oracle.latest();
        Optional<SimHost> claimed = Stream.ofNullable(record)
                .flatMap(known -> known.claims().stream())
                .filter(Claim::isOpen)
                .map(claim -> cell.host(claim.suspect()))
                .filter(host -> !host.vms.isEmpty())
                .findFirst();
        claimed.ifPresentOrElse(
                host -> cell.ceph.disks.attachOther(
                        host, host.vms.all().iterator().next()),
                () -> cell.time.after(1_000 * SimCell.MILLI, () -> attachWhenClaimed(cell)));
    }
}
