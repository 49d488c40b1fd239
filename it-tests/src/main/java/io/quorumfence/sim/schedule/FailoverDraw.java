package io.quorumfence.sim.schedule;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.sim.world.SimCell;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * What a seed decides about failover: default or early fencing, lasting storage latency, failures that follow each
 * other, and automatic recovery. Drawn from a sequence of its own.
 */
final class FailoverDraw {
    private static final long SALT = 0x0fa1_10fe_2000_0001L;
    private static final double SLOWEST_BEATS = 3;

    private final SplittableRandom random;
    private final boolean waitsForLease;
    private final boolean isSlow;
    private final boolean enforces;

    final Optional<SequencePlan.Kind> sequence;
    final boolean recovers;

    FailoverDraw(long seed, Schedule.Wish wish) {
        random = new SplittableRandom(seed ^ SALT);
        boolean any = wish.story() == Story.ANY;
        SequencePlan.Kind[] kinds = SequencePlan.Kind.values();
        sequence = Optional.of(kinds[random.nextInt(kinds.length)])
                .filter(kind -> any && wish.incidents() == 1 && random.nextInt(4) == 0);
        waitsForLease = random.nextInt(sequence.isPresent() ? 8 : 2) > 0;
        isSlow = any && random.nextInt(sequence.isPresent() ? 2 : 8) == 0;
        enforces = sequence.isPresent() && random.nextBoolean();
        recovers =
                (any && !wish.coordinated() && random.nextInt(sequence.isPresent() ? 4 : 16) == 0) || wish.commands();
    }

    List<CellConfig> configs(List<CellConfig> plain) {
        Hook hook = new Hook(HookMode.ENFORCE, Hook.OFF.deadline());
        return plain.stream()
                .map(one -> one.climbing(one.ladder().waitingForLease(waitsForLease)))
                .map(one -> enforces ? one.hooked(hook) : one)
                .toList();
    }

    Optional<List<Fault>> sequence(CellConfig cell) {
        return sequence.map(new SequencePlan(random, cell)::draw);
    }

    /** Adds latency from 1 ms to several beats a request, evenly spread over the orders of magnitude. */
    List<Fault> faults(List<Fault> plain, CellConfig cell) {
        if (!isSlow) {
            return plain;
        }
        int ms = (int) Math.pow(SLOWEST_BEATS * cell.deadlines().beat().toMillis(), random.nextDouble());
        long at = Schedule.WARM_UP_NS + random.nextLong(random.nextBoolean() ? 1 : 8_000 * SimCell.MILLI);
        Fault.Kind kind = random.nextInt(4) > 0 ? Fault.Kind.LATENCY_FOR_ALL : Fault.Kind.LATENCY;
        List<Fault> faults = new ArrayList<>(plain);
        faults.add(new Fault(
                kind, at, Fault.FOR_GOOD, random.nextInt(cell.members().size()), ms));
        return faults;
    }
}
