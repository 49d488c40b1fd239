package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.model.Permit;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.StartRefusal;
import java.util.Optional;

/** Journals and sends the answers to requests of the gate. */
final class Replies {
    private Replies() {}

    static void answer(ReplyId reply, Optional<Permit> permit, Out out) {
        if (permit.isPresent()) {
            out.event(new JournalEvent.PermitDecided(permit.get()));
            out.command(new ReplyCommand.ReplyPermit(reply, permit.get()));
        } else {
            refuse(reply, StartRefusal.PERMIT_ENDED.code(), "the permit is no longer in the cell record", false, out);
        }
    }

    static void refuse(ReplyId reply, String code, String detail, boolean retryable, Out out) {
        out.event(new JournalEvent.RequestRefused("request", code, detail));
        out.command(new ReplyCommand.ReplyRefused(reply, code, detail, retryable));
    }
}
