package io.quorumfence.sim.schedule;

import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimRecovery;
import io.quorumfence.sim.world.SimTransfer.Answer;
import io.quorumfence.sim.world.SimTransfer.Finish;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Faults in the last step of the migrations that recovery orders. Drawn from its own sequence. */
public final class FinishDraw {

    private static final long SALT = 0x0f11_715b_0000_0001L;
    private static final long SECOND_NS = 1_000 * SimCell.MILLI;
    private static final long KEEPALIVE_NS = 30 * SECOND_NS;

    /** A call that began during the fault has 10 s, and the next one follows within 8 s. */
    private static final long RETRY_NS = 18 * SECOND_NS;

    private FinishDraw() {}

    /** In one of six cells with the guide's settings, an operator migrates a VM twice while the faults last. */
    static Schedule withMigrations(Schedule plain) {
        SplittableRandom random = new SplittableRandom((plain.seed() ^ SALT) + 1);
        if (!plain.installed() || random.nextInt(6) > 0) {
            return plain;
        }
        List<Fault> faults = new ArrayList<>(plain.faults());
        for (int left = 2; left > 0; left--) {
            faults.add(CommandDraw.migration(plain, random));
        }
        return plain.with(List.copyOf(faults));
    }

    /** While the faults last, one migration in two loses its answer, or the way to the destination's libvirt. */
    public static void addTo(Schedule schedule, SimCell cell, SimRecovery recovery) {
        SplittableRandom random = new SplittableRandom(schedule.seed() ^ SALT);
        recovery.links.finishes = () -> {
            if (cell.time.nowNs() >= schedule.faultsUntilNs() || random.nextBoolean()) {
                return Finish.SOUND;
            }
            Answer answer = Answer.values()[random.nextInt(Answer.values().length)];
            long cutOffNs = answer == Answer.ARRIVES || random.nextBoolean() ? random.nextLong(15 * SECOND_NS) : 0;
            cell.trace.note(cell.time.nowNs(), "### the answer to Finish: " + answer);
            cell.lasts(1);
            cell.time.after(
                    Math.max(answer == Answer.LOST ? KEEPALIVE_NS : 0, cutOffNs == 0 ? 0 : cutOffNs + RETRY_NS),
                    () -> cell.lasts(-1));
            return new Finish(answer, cutOffNs);
        };
    }
}
