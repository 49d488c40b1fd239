package io.quorumfence.agent.core.permit;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Timing;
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

    static void progress(PermitState s, long nowNs, Out out) {
        List<Permit> unused = unused(s);
        if (unused.isEmpty()) {
            s.grantedNs.clear();
            return;
        }
        s.grantedNs.keySet().retainAll(unused.stream().map(Permit::id).toList());
        for (Permit permit : unused) {
            long since = s.grantedNs.computeIfAbsent(permit.id(), id -> nowNs);
            boolean over =
                    nowNs - since > permit.ttlMs() * Timing.MILLI + s.lanes.decisionDelayNs() && s.lease.lives(nowNs);
            if (over && permit.stage() == PermitStage.REDEEMED) {
                if (s.seenRunning.add(permit.id())) {
                    out.command(new LocalCommand.ListVms(s.nextId()));
                }
            } else if (over && s.ending.add(permit.id())) {
                s.replica.submit(
                        new RecordChange.EndPermit(permit.id(), false),
                        new PermitRequest.OwnEndWanted(permit.id()),
                        nowNs);
            }
        }
    }

    private static List<Permit> unused(PermitState s) {
        List<Permit> found = List.of();
        for (Permit permit : s.detector.suspects().isEmpty() ? s.replica.ownPermits() : s.replica.permits()) {
            if (isUnused(s, permit)) {
                found = found.isEmpty() ? new ArrayList<>() : found;
                found.add(permit);
            }
        }
        return found;
    }

    private static boolean isUnused(PermitState s, Permit permit) {
        return permit.stage() == PermitStage.GRANTED
                ? permit.destination().equals(s.self()) || s.detector.isSuspected(permit.destination())
                : PermitDesk.isUntold(s, permit) && !VmEnds.isRedeemedAgain(s, permit);
    }
}
