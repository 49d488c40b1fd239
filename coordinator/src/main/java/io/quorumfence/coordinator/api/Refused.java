package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.protocol.Problem;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.RefusalCode;

/** Ends the handling of a request with a refusal, which {@link Bodies#handler} sends. */
final class Refused extends Exception {
    private static final long serialVersionUID = 1;

    final transient Reply reply;

    /** The request is not what the contract says; the message names the field. */
    Refused(String message) {
        this(400, ApiRefusal.BAD_REQUEST, message);
    }

    Refused(int status, RefusalCode code, String detail) {
        this(Reply.refusal(status, code, detail));
    }

    Refused(Reply reply) {
        super(((Problem) reply.body()).detail(), null, false, false);
        this.reply = reply;
    }

    /** The same, naming the field of the request that is at fault. */
    Refused about(String field) {
        return new Refused(Reply.json(reply.status(), ((Problem) reply.body()).about(field)));
    }
}
