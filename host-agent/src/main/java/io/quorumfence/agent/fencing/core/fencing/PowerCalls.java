package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.PowerAction;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.EffectObservation;

/** Tracks one claim's calls to fence devices, so that {@link PowerMethod} runs one at a time and ends overdue ones. */
final class PowerCalls {
    /** A call that is this far past its deadline is ended. */
    private static final long OVERDUE_NS = 2_000 * Timing.MILLI;

    private final FenceWork work;

    private long attempt;
    private boolean running;
    private PowerAction action = PowerAction.STATUS;
    private long deadlineNs;
    private boolean endAsked;
    /** The status query that runs without the claim's token; 0 for none. Its answer may never come. */
    private long look;

    PowerCalls(FenceWork work) {
        this.work = work;
    }

    void look(long number, Out out) {
        look = number;
        out.command(new LocalCommand.LookAtPower(work.suspect, number));
    }

    /** True when this is the answer to the newest query. */
    boolean looked(EffectObservation.PowerLooked looked) {
        boolean awaited = isLooking() && looked.look() == look;
        look = awaited ? 0 : look;
        return awaited;
    }

    boolean isLooking() {
        return look != 0;
    }

    void run(PowerAction next, long notAfterNs, long untilNs, Out out) {
        look = 0;
        running = true;
        action = next;
        deadlineNs = untilNs;
        endAsked = false;
        out.command(new LocalCommand.RunPower(
                work.id, ++attempt, work.suspect, work.requireToken(), next, notAfterNs, untilNs));
    }

    void endIfOverdue(long nowNs, Out out) {
        if (nowNs > deadlineNs + OVERDUE_NS && !endAsked) {
            endAsked = true;
            out.command(new LocalCommand.EndPower(work.requireToken(), work.suspect, false));
        }
    }

    /** True when this is the answer to the running call, which is then over. */
    boolean answered(EffectObservation.PowerAnswered done) {
        boolean awaited = running && done.attempt() == attempt;
        running &= !awaited;
        return awaited;
    }

    /** The processes of this claim are gone. True when that ends an overdue call. */
    boolean processesEnded() {
        boolean overdue = running && endAsked;
        running &= !overdue;
        return overdue;
    }

    /** How many calls have begun. */
    long count() {
        return attempt;
    }

    boolean isRunning() {
        return running;
    }

    boolean isOffRunning() {
        return running && action == PowerAction.OFF;
    }
}
