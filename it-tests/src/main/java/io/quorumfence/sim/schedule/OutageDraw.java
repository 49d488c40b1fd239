package io.quorumfence.sim.schedule;

import io.quorumfence.config.CellConfig;
import io.quorumfence.sim.world.ConfigChange;
import io.quorumfence.sim.world.SimCell;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Total outages, holds and the action freeze. Drawn aside: the rest of the schedule stays as it is. */
final class OutageDraw {
    private static final long SECOND = 1_000 * SimCell.MILLI;
    private static final long SALT = 0x5717C4;
    private static final int ONE_IN = 12;

    private final SplittableRandom random;
    private final Story story;
    private final boolean freezes;
    private final boolean holds;

    OutageDraw(long seed, Story story) {
        random = new SplittableRandom(seed * 43 + SALT);
        this.story = story;
        freezes = story == Story.ANY && random.nextInt(ONE_IN) == 0;
        holds = story == Story.ANY && random.nextInt(ONE_IN) == 0;
    }

    static List<Fault> switchReboot(SplittableRandom random, int hosts, long atNs) {
        return outage(random, hosts, atNs, SECOND / 2, random.nextLong(15 * SECOND, 120 * SECOND), 30 * SECOND);
    }

    /** The ports go down within {@code downNs}, and after {@code forNs} they return within {@code upNs}. */
    static List<Fault> outage(SplittableRandom random, int hosts, long atNs, long downNs, long forNs, long upNs) {
        return IntStream.range(0, hosts)
                .mapToObj(host -> new Fault(
                        Fault.Kind.ISOLATION, atNs + random.nextLong(downNs), forNs + random.nextLong(upNs), host, 0))
                .toList();
    }

    /** In a random schedule, some hosts may keep their action. */
    List<CellConfig> configs(List<CellConfig> plain) {
        return plain.stream()
                .map(one -> story == Story.TOTAL_OUTAGE || (freezes && random.nextInt(8) > 0)
                        ? ConfigChange.freezing(one)
                        : one)
                .toList();
    }

    List<Fault> faults(List<Fault> others, int hosts, long takeoverNs, long untilNs) {
        if (!freezes && !holds) {
            return others;
        }
        List<Fault> all = new ArrayList<>(others);
        long atNs = random.nextLong(Schedule.WARM_UP_NS, Math.max(Schedule.WARM_UP_NS + 1, untilNs - takeoverNs / 2));
        if (random.nextInt(4) > 0) {
            long downNs = random.nextBoolean() ? 1 : takeoverNs;
            all.addAll(outage(random, hosts, atNs, downNs, random.nextLong(takeoverNs), takeoverNs));
        }
        atNs -= random.nextLong(SECOND);
        for (int i = 0; holds && i < 3; i++) {
            long forNs = i > 0 && random.nextBoolean() ? 0 : random.nextLong(4 * takeoverNs);
            all.add(new Fault(Fault.Kind.HOLD, atNs, 0, 0, (int) (forNs / SimCell.MILLI)));
            atNs += random.nextLong(takeoverNs);
        }
        return all;
    }
}
