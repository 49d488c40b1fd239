package io.quorumfence.agent.core.permit;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.command.LocalCommand;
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
            } else if (over) {
                s.end(permit.id(), false, nowNs);
            }
        }
    }

    /**
     * Ends the permit whose redemption was refused because its last host has rejoined. It can never be redeemed, and
     * would block its VM until it expires. It does not end earlier, so that the caller learns the cause.
     */
    static void endVoid(PermitState s, PermitRequest refused, long nowNs) {
        if (refused instanceof PermitRequest.RedeemWanted wanted) {
            s.end(wanted.permit(), false, nowNs);
        } else if (refused instanceof PermitRequest.StartWanted wanted) {
            s.replica.ownPermits().stream()
                    .filter(permit -> permit.vm().equals(wanted.vm())
                            && permit.requestId().equals(wanted.claim()))
                    .forEach(permit -> s.end(permit.id(), false, nowNs));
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
