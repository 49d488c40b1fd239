package io.quorumfence.agent.recovery.core.step;

import io.quorumfence.agent.recovery.core.VmMover;
import io.quorumfence.agent.recovery.host.Handover;
import io.quorumfence.agent.recovery.host.Handover.Outcome;
import io.quorumfence.agent.recovery.host.Handover.Source;

/**
 * Decides on the source of a migration which copy of the guest goes on, and then releases or discards the
 * destination's (rule 13). The guest arrives paused, and libvirt resumes it here after any failure. So the
 * destination's copy may run only after libvirt here has confirmed the migration. No timer decides that.
 */
final class SwitchOver {

    private static final long RETRY_MAX_NS = 8 * Agenda.SECOND;

    /** For so long a destination that the record does not name as an owner is asked to discard its copy. */
    private static final long UNRECORDED_NS = 600 * Agenda.SECOND;

    private final Agenda agenda;
    private final VmMover mover;
    private final Scans scans;
    private Handover handover;
    private boolean hasCallEnded;
    private boolean hasTried;
    private long decidedNs;

    SwitchOver(Agenda agenda, VmMover mover, Scans scans, Handover handover) {
        this.agenda = agenda;
        this.mover = mover;
        this.scans = scans;
        this.handover = handover;
        mover.note(handover);
    }

    /** Call it when the migration has been ordered from libvirt. */
    void begin() {
        agenda.issue(
                new HostCommand.ReadSource(handover, true),
                source -> {
                    if (source == Source.CONFIRMED) {
                        decide(Outcome.LEFT);
                    } else if (!hasCallEnded) {
                        begin();
                    }
                },
                failure -> {});
    }

    /** Takes over from an earlier agent process. */
    void adopt() {
        if (handover.outcome() == Outcome.OPEN) {
            callEnded(false);
        } else {
            conclude();
        }
    }

    /** A failed call proves nothing, because it also fails when libvirt dies. */
    void callEnded(boolean hasSucceeded) {
        hasCallEnded = true;
        if (hasSucceeded) {
            decide(Outcome.LEFT);
        } else {
            awaitJob();
        }
    }

    /** Whether the destination has got the outcome, or has failed to take it. */
    boolean hasTried() {
        return hasTried;
    }

    private void awaitJob() {
        agenda.issue(
                new HostCommand.ReadSource(handover, false),
                source -> {
                    switch (source) {
                        case MIGRATING -> awaitJob();
                        case CONFIRMED -> decide(Outcome.LEFT);
                        case HELD -> decide(handover.wasRunning() ? Outcome.HELD : Outcome.STAYED);
                        case OTHER -> decide(Outcome.STAYED);
                    }
                },
                failure -> agenda.after(Agenda.SECOND, this::awaitJob));
    }

    private void decide(Outcome outcome) {
        if (handover.outcome() == Outcome.OPEN) {
            handover = handover.with(outcome);
            conclude();
            save();
        }
    }

    private void save() {
        mover.note(handover);
        agenda.issue(new HostCommand.SaveHandover(handover));
        scans.soon();
    }

    private void conclude() {
        decidedNs = agenda.nowNs;
        tell(Agenda.SECOND / 2);
        if (handover.outcome() == Outcome.HELD) {
            agenda.warn("resuming VM " + handover.name() + ", which its failed migration has left paused");
            resume();
        }
    }

    /** This fails for as long as the destination's copy has a lock on an image. */
    private void resume() {
        agenda.issue(
                new HostCommand.ResumeSource(handover),
                any -> {
                    handover = handover.with(Outcome.STAYED);
                    save();
                },
                failure -> agenda.after(Agenda.SECOND, this::resume));
    }

    private void tell(long retryNs) {
        boolean hasLeft = handover.outcome() == Outcome.LEFT;
        agenda.attempt(
                hasLeft ? new HostCommand.ReleaseCopy(handover) : new HostCommand.DiscardCopy(handover), failure -> {
                    if (failure.isPresent() && !hasTried) {
                        agenda.warn("cannot " + (hasLeft ? "release" : "discard") + " the copy of VM "
                                + handover.name() + " on " + handover.order().destination() + " yet: "
                                + failure.get().why());
                    }
                    hasTried = true;
                    if (failure.isEmpty() || hasNoCopy()) {
                        agenda.await(() -> mover.isSettled(handover), Agenda.YEARS, this::end);
                    } else {
                        agenda.after(retryNs, () -> tell(Math.min(RETRY_MAX_NS, 2 * retryNs)));
                    }
                });
    }

    private boolean hasNoCopy() {
        return agenda.nowNs - decidedNs >= UNRECORDED_NS
                && !agenda.cell()
                        .owners(handover.vm())
                        .containsKey(handover.order().destination());
    }

    private void end() {
        mover.forget(handover);
        agenda.issue(new HostCommand.EndHandover(handover));
    }
}
