package io.quorumfence.sim.mutant;

import io.quorumfence.sim.campaign.Run;
import io.quorumfence.sim.campaign.Shrink;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.script.Attack;

/** The way into a simulator that was loaded anew: plain types only, for its classes are not the caller's. */
public final class MutantProbe {
    private MutantProbe() {}

    /** What a scripted schedule breaks; empty when all held, or when it did not get to its end. */
    public static String attack(String name) {
        String broken = "";
        for (int roll = 0; roll < Attack.ROLLS && broken.isEmpty(); roll++) {
            try {
                broken = Attack.named(name).play(roll);
            } catch (RuntimeException e) {
                if (Boolean.getBoolean("qf.sim.print")) {
                    e.printStackTrace();
                }
            }
        }
        return broken;
    }

    /** The first broken invariant with its seed, as {@code I1 seed 42}; empty when every seed holds. */
    public static String firstBroken(long from, long seeds) {
        for (long seed = from; seed < from + seeds; seed++) {
            Run.Result result = new Run(Schedule.of(seed, Schedule.Wish.NONE), false).go();
            if (!result.violations().isEmpty()) {
                return result.violations().get(0).invariant() + " seed " + seed;
            }
        }
        return "";
    }

    /**
     * Shrinks the first seed from 1 on that fails with at least four faults: the broken invariant and the number of
     * faults, before and after; empty when no seed does.
     */
    public static String[] shrunk(long seeds) {
        for (long seed = 1; seed <= seeds; seed++) {
            Schedule whole = Schedule.of(seed, Schedule.Wish.NONE);
            String broken = whole.faults().size() < 4 ? "" : Shrink.broken(whole);
            if (!broken.isEmpty()) {
                Schedule rest = Shrink.of(whole);
                return new String[] {broken, faults(whole), Shrink.broken(rest), faults(rest)};
            }
        }
        return new String[0];
    }

    private static String faults(Schedule schedule) {
        return Integer.toString(schedule.faults().size());
    }
}
