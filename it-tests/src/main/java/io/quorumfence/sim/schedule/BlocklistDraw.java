package io.quorumfence.sim.schedule;

import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimCeph;
import java.util.SplittableRandom;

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
        cell.ceph.turnOn();
        if (aside.nextBoolean()) {
            SimCeph.Monitors how = aside.nextBoolean() ? SimCeph.Monitors.DENY : SimCeph.Monitors.HANG;
            long fromNs = aside.nextLong(Schedule.WARM_UP_NS, schedule.faultsUntilNs());
            long forNs = 1 + aside.nextLong(schedule.faultsUntilNs() - fromNs);
            cell.time.after(fromNs, () -> cell.ceph.failFor(how, forNs));
        }
    }
}
