package io.quorumfence.sim.schedule;

import io.quorumfence.config.CellConfig;
import io.quorumfence.sim.world.SimCell;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Draws ordinary failures that follow each other, in place of one incident with random faults around it. */
final class SequencePlan {
    private static final Fault.Kind[] OUTAGES = {
        Fault.Kind.ISOLATION, Fault.Kind.ISOLATION, Fault.Kind.JVM_PAUSE, Fault.Kind.AGENT_CRASH
    };

    /** What happens. */
    enum Kind {
        ONE_DEATH,
        DEATH_AFTER_RETURN,
        DEATH_BESIDE_MAINTENANCE,
        EMPTY_HOST_FIRST,
        ONE_AFTER_ANOTHER,
        BLACKOUT,
        SHORT_OUTAGES
    }

    private final SplittableRandom random;
    private final CellConfig cell;
    private final int hosts;
    private final long takeoverNs;
    private final List<Fault> faults = new ArrayList<>();

    SequencePlan(SplittableRandom random, CellConfig cell) {
        this.random = random;
        this.cell = cell;
        hosts = cell.members().size();
        takeoverNs = SimCell.takeoverNs(cell);
    }

    List<Fault> draw(Kind kind) {
        long at = Schedule.WARM_UP_NS + random.nextLong(3_000 * SimCell.MILLI);
        int first = random.nextInt(hosts);
        int second = (first + 1 + random.nextInt(hosts - 1)) % hosts;
        switch (kind) {
            case ONE_DEATH -> dies(first, at);
            case DEATH_AFTER_RETURN -> {
                long offNs = pause();
                faults.add(new Fault(Fault.Kind.POWER_LOSS, at, offNs, first, 0));
                dies(second, at + offNs + pause());
            }
            case DEATH_BESIDE_MAINTENANCE -> {
                faults.add(new Fault(Fault.Kind.HOST_SHUT_DOWN, at, Fault.FOR_GOOD, first, 1));
                dies(second, at + pause());
            }
            case EMPTY_HOST_FIRST -> {
                faults.add(new Fault(Fault.Kind.EMPTY_HOST_DIES, at, Fault.FOR_GOOD, first, 0));
                dies(second, at + pause());
            }
            case ONE_AFTER_ANOTHER -> {
                for (int i = 0; i < Math.min(hosts - 1, 4); i++) {
                    dies((first + i) % hosts, at);
                    at += takeoverNs / 2 + pause();
                }
            }
            case BLACKOUT -> blackout(at, first);
            case SHORT_OUTAGES -> outages(at);
        }
        return faults;
    }

    private long pause() {
        return random.nextLong(2 * takeoverNs);
    }

    private void dies(int host, long atNs) {
        faults.add(new Fault(Fault.Kind.POWER_LOSS, atNs, Fault.FOR_GOOD, host, 0));
    }

    private void blackout(long atNs, int returns) {
        long darkNs = 1_000 * SimCell.MILLI + random.nextLong(takeoverNs);
        for (int host = 0; host < hosts; host++) {
            long offNs =
                    host == returns || random.nextBoolean() ? darkNs + random.nextLong(takeoverNs) : Fault.FOR_GOOD;
            faults.add(new Fault(Fault.Kind.POWER_LOSS, atNs + random.nextLong(100 * SimCell.MILLI), offNs, host, 0));
        }
    }

    /** Each is shorter than the lease minus two beats, and most are nearly that long. */
    private void outages(long startNs) {
        long beatNs = cell.deadlines().beat().toNanos();
        long longestNs = cell.deadlines().self().toNanos() - 2 * beatNs - 2 * Schedule.FINE_TICK_NS;
        long atNs = startNs;
        for (int i = 2 + random.nextInt(3); i > 0; i--) {
            long spanNs = longestNs - 1 - random.nextLong(longestNs / (random.nextBoolean() ? 2 : 10));
            faults.add(new Fault(OUTAGES[random.nextInt(OUTAGES.length)], atNs, spanNs, random.nextInt(hosts), 0));
            atNs += spanNs + 2 * beatNs + random.nextLong(3 * beatNs);
        }
    }
}
