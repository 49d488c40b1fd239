package io.quorumfence.agent.core;

import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.record.RecordChange;
import java.util.ArrayList;
import java.util.List;

/**
 * A permit that nobody came to use ends on its destination's clock, or on that of whoever suspects the destination; a
 * redemption meanwhile wins in the record. One that was redeemed too late for whoever asked ends in the same way, for
 * he may not come back.
 */
final class PermitExpiry {
    private PermitExpiry() {}

    static void progress(AgentState s, long nowNs, Out out) {
        List<Permit> unused = unused(s);
        if (unused.isEmpty()) {
            s.permits.grantedNs.clear();
            return;
        }
        s.permits.grantedNs.keySet().retainAll(unused.stream().map(Permit::id).toList());
        for (Permit permit : unused) {
            long since = s.permits.grantedNs.computeIfAbsent(permit.id(), id -> nowNs);
            boolean over = nowNs - since > permit.ttlMs() * Timing.MILLI + StorageLatency.decisionDelayNs(s)
                    && s.leaseLives(nowNs);
            if (over && permit.stage() == PermitStage.REDEEMED) {
                if (s.permits.seenRunning.add(permit.id())) {
                    out.command(new LocalCommand.ListVms(s.nextId()));
                }
            } else if (over && s.permits.ending.add(permit.id())) {
                RecordDesk.submit(
                        s,
                        new RecordChange.EndPermit(permit.id(), false),
                        new Pending.OwnEndWanted(permit.id()),
                        nowNs);
            }
        }
    }

    private static List<Permit> unused(AgentState s) {
        List<Permit> found = List.of();
        for (Permit permit : s.suspectedNs.isEmpty() ? s.ownPermits() : s.permitsInRecord()) {
            if (isUnused(s, permit)) {
                found = found.isEmpty() ? new ArrayList<>() : found;
                found.add(permit);
            }
        }
        return found;
    }

    private static boolean isUnused(AgentState s, Permit permit) {
        return permit.stage() == PermitStage.GRANTED
                ? permit.destination().equals(s.self()) || s.suspectedNs.containsKey(permit.destination())
                : PermitDesk.isUntold(s, permit) && !VmEnds.isRedeemedAgain(s, permit);
    }
}
