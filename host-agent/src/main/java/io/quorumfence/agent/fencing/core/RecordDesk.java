package io.quorumfence.agent.fencing.core;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.fencing.FenceRequest;
import io.quorumfence.agent.fencing.core.membership.JoinWanted;
import io.quorumfence.agent.fencing.core.membership.MemberRequest;
import io.quorumfence.agent.fencing.core.membership.StoragesWanted;
import io.quorumfence.agent.fencing.core.permit.PermitRequest;
import io.quorumfence.agent.fencing.core.replica.Pending;
import io.quorumfence.agent.fencing.core.vmclass.ClassRequest;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.RegisterOutcome;
import org.jspecify.annotations.Nullable;

/** Hands the register's answers to the components that asked, and each newer record to those that follow it. */
final class RecordDesk {
    /** A caller waits for a fresh read. */
    private record RecordWanted(ReplyId reply) implements Pending {}

    private RecordDesk() {}

    static void asked(AgentState s, RequestObservation.RecordAsked asked, long nowNs) {
        s.replica.read(new RecordWanted(asked.reply()), nowNs);
    }

    static void shown(AgentState s, RequestObservation.RecordShown shown, long nowNs, Out out) {
        if (shown.record().cell().equals(s.context.config().cell())) {
            s.replica.shown(shown.record(), nowNs);
        }
        out.command(new ReplyCommand.ReplyRecord(shown.reply(), s.replica.knownVersion()));
    }

    static void settle(AgentState s, long nowNs, Out out) {
        s.replica.refresh(nowNs, out);
        if (s.replica.hasNews()) {
            takeIn(s, nowNs, out);
        }
        s.lease.checkRecord();
    }

    private static void takeIn(AgentState s, long nowNs, Out out) {
        for (RegisterOutcome outcome : s.replica.takeOutcomes()) {
            if (s.replica.markRead()) {
                s.witness.recordFirstRead(out);
                s.permits.recordFirstRead();
            }
            apply(s, nowNs, out);
            route(s, s.replica.takePending(outcome), outcome, nowNs, out);
        }
        apply(s, nowNs, out);
    }

    private static void apply(AgentState s, long nowNs, Out out) {
        s.replica.applyNewer(nowNs, out).ifPresent(record -> {
            s.membership.recordApplied(record);
            s.storageChange.recordApplied(record, nowNs);
            s.witness.recordApplied(record, out);
            s.leaseExpiry.recordApplied(record, nowNs, out);
            s.fencing.recordApplied(record, out);
        });
    }

    private static void route(AgentState s, @Nullable Pending why, RegisterOutcome outcome, long nowNs, Out out) {
        if (why instanceof FenceRequest request) {
            s.fencing.answered(request, outcome, nowNs, out);
        } else if (why instanceof PermitRequest request) {
            s.permits.answered(request, outcome, nowNs, out);
        } else if (why instanceof ClassRequest request) {
            s.classes.answered(request, outcome, out);
        } else if (why instanceof StoragesWanted wanted) {
            s.storageChange.answered(wanted, outcome, out);
        } else if (why instanceof MemberRequest request) {
            s.membership.answered(request, outcome, out);
        } else if (why instanceof JoinWanted && outcome instanceof RegisterOutcome.Decided decided) {
            s.joining.joined(decided.record(), nowNs, out);
            // On a slow path, peers may have proven the incarnation before this host learned of its join.
            s.leaseExpiry.recordApplied(decided.record(), nowNs, out);
        } else if (why instanceof JoinWanted && outcome instanceof RegisterOutcome.Refused refused) {
            s.joining.refused(refused, out);
        } else if (why instanceof RecordWanted asked && outcome instanceof RegisterOutcome.ReadDone done) {
            out.command(
                    new ReplyCommand.ReplyRecord(asked.reply(), done.record().version()));
        }
    }
}
