package io.quorumfence.agent.core.permit;

import io.quorumfence.agent.core.base.Refusal;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.RefusalStreak;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.record.CellRecord;
import java.util.Set;

/**
 * Delays a refusal that may rest on old news. A script that stops or starts a VM on one host and then starts or
 * migrates it on another is faster than the first host's heartbeat and its change of the cell record.
 */
final class HandoverWait {
    private static final int BEATS = 3;
    private static final Set<StartRefusal> PASSING =
            Set.of(StartRefusal.VM_SEEN_ELSEWHERE, StartRefusal.SILENT_HOST_MAY_HAVE_IT, StartRefusal.SOURCE_UNSEEN);

    private final PermitContext agent;
    private RefusalStreak streak = RefusalStreak.NONE;

    HandoverWait(PermitContext agent) {
        this.agent = agent;
    }

    void copyFrom(HandoverWait other) {
        streak = other.streak;
    }

    /** Whether the start should be judged again instead of getting this refusal. */
    boolean delays(StartWait wait, Refusal refusal, long nowNs) {
        if (PASSING.stream().anyMatch(code -> code.is(refusal.code())) && isRecent(wait, nowNs)) {
            return true;
        }
        streak = streak.refused(wait.askedNs(), nowNs);
        return false;
    }

    /** Whether the record would refuse the start for the ownership of a peer that may be about to give it up. */
    boolean awaitsOwner(StartWait wait, long nowNs) {
        CellRecord record = agent.record().orElseThrow();
        return record.openPermits(wait.vm()).stream()
                        .anyMatch(permit -> permit.stage() == PermitStage.REDEEMED
                                && !permit.destination().equals(agent.self())
                                && record.host(permit.destination())
                                        .filter(record::isOver)
                                        .isEmpty())
                && isRecent(wait, nowNs);
    }

    /** A host that is being fenced sends no news, and the refusal then says when to retry. */
    private boolean isRecent(StartWait wait, long nowNs) {
        long limitNs = Math.min(
                BEATS * agent.context.timing().beatNs() + agent.lanes.decisionDelayNs(),
                agent.config.hook().answerNs() / 2);
        return nowNs - wait.askedNs() < limitNs
                && streak.allowsWait(wait.askedNs())
                && agent.fencing.retryAdvice(wait.vm(), nowNs).isEmpty();
    }
}
