package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.Ack;
import io.quorumfence.model.HostId;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * One round of a frozen host's requests, and whether its answers let the host resume (rule 25).
 *
 * @param isProbe it only finds out who answers, so that a host which cannot resume is no sign of life to its peers
 */
record ResumeRound(long sequence, long sentNs, boolean isProbe, Map<HostId, Ack> answers) {
    static final ResumeRound NONE = new ResumeRound(0, Timing.NEVER, true, Map.of());

    ResumeRound with(Ack answer) {
        Map<HostId, Ack> more = new HashMap<>(answers);
        more.put(answer.from(), answer);
        return new ResumeRound(sequence, sentNs, isProbe, Map.copyOf(more));
    }

    boolean reachedMajority(HostId self, CellRecord record) {
        return isMajority(self, record, answer -> true);
    }

    /**
     * Hosts with a lease renew this one's as they always do. A frozen host may have been proven without knowing it,
     * and then counts as having promised. So it counts here only within a majority that rules such a proof out.
     *
     * @param trustsFrozen false if this host itself has reason to doubt its record
     */
    boolean allowsResume(HostId self, CellRecord record, boolean trustsFrozen) {
        return isMajority(self, record, answer -> answer.kind() == Ack.Kind.ACKNOWLEDGED)
                || (trustsFrozen && isMajority(self, record, answer -> vouches(answer, record)));
    }

    /** Whether hosts that have a lease and read the record make a majority by themselves. */
    boolean isAcknowledgedByAgents(HostId self, CellRecord record) {
        return isMajority(self, record, answer -> answer.kind() == Ack.Kind.ACKNOWLEDGED && answer.knowsRecord());
    }

    private static boolean vouches(Ack answer, CellRecord record) {
        boolean knowsNothingNewer = answer.token() > 0 && answer.token() <= record.version();
        boolean unclaimed = record.host(answer.from())
                .filter(entry -> record.standingClaimOn(entry.host(), entry.incarnation())
                        .isEmpty())
                .isPresent();
        return knowsNothingNewer
                && (answer.kind() == Ack.Kind.ACKNOWLEDGED || (answer.kind() == Ack.Kind.FROZEN && unclaimed));
    }

    private boolean isMajority(HostId self, CellRecord record, Predicate<Ack> counts) {
        return Rounds.isMajority(self, record, host -> {
            Ack answer = answers.get(host);
            return answer != null && answer.membership() == record.membership() && counts.test(answer);
        });
    }
}
