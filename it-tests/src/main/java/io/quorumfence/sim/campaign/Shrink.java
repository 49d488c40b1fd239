package io.quorumfence.sim.campaign;

import io.quorumfence.sim.schedule.Fault;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.Violation;
import java.util.ArrayList;
import java.util.List;

/** Leaves out faults, many at a time and then one by one, as long as the same invariant still breaks. */
public final class Shrink {
    private Shrink() {}

    public static Schedule of(Schedule failing) {
        String invariant = broken(failing);
        if (invariant.isEmpty()) {
            return failing;
        }
        Schedule best = failing;
        for (int count = best.faults().size() / 2; count > 1; count /= 2) {
            best = without(count, best, invariant);
        }
        int before;
        do {
            before = best.faults().size();
            best = without(1, best, invariant);
        } while (best.faults().size() < before);
        return best;
    }

    /** Leaves out each group of so many faults that the violation does not need, the last group first. */
    private static Schedule without(int count, Schedule failing, String invariant) {
        Schedule best = failing;
        for (int end = best.faults().size(); end > 0; end -= count) {
            List<Fault> fewer = new ArrayList<>(best.faults());
            fewer.subList(Math.max(0, end - count), end).clear();
            Schedule candidate = best.with(fewer);
            best = broken(candidate).equals(invariant) ? candidate : best;
        }
        return best;
    }

    /** The first broken invariant, empty when all hold. */
    public static String broken(Schedule schedule) {
        List<Violation> violations = new Run(schedule, false).go().violations();
        return violations.isEmpty() ? "" : violations.get(0).invariant();
    }
}
