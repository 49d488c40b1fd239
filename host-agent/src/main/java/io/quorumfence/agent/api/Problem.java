package io.quorumfence.agent.api;

import io.quorumfence.agent.peer.PeerJson;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.message.RefusalCode;
import io.quorumfence.wire.api.AgentResponses;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.JsonObject;

/**
 * An error of the agent's API in the form of RFC 9457, from which a caller learns why it failed and whether to retry.
 *
 * @param code stable; also the last part of the type URI
 * @param retryable whether the same request may succeed later without anybody acting
 */
record Problem(int status, String code, String title, String detail, boolean retryable) {
    private static final String TYPES = "https://quorumfence.io/problems/";

    private Problem(int status, RefusalCode code, String detail, boolean retryable) {
        this(status, code.code(), code.sentence(), detail, retryable);
    }

    static Problem badRequest(String detail) {
        return new Problem(400, ApiRefusal.BAD_REQUEST, detail, false);
    }

    static Problem forbidden(String detail) {
        return new Problem(403, ApiRefusal.FORBIDDEN, detail, false);
    }

    static Problem refused(String code, String detail, boolean retryable) {
        return new Problem(retryable ? 503 : 409, code, "Not carried out; nothing was changed", detail, retryable);
    }

    static Problem versionMismatch(long theirs) {
        String detail = "this agent uses version " + PeerJson.VERSION + " of the peer protocol and the caller version "
                + theirs + "; upgrade both to the same release";
        return new Problem(409, ApiRefusal.VERSION_MISMATCH, detail, false);
    }

    static Problem noAnswerInTime(long deadlineMs) {
        String detail = "the agent did not decide within " + deadlineMs
                + " ms; it may still carry out the request, and repeating it with the same ids is safe";
        return new Problem(503, HostRefusal.NO_ANSWER_IN_TIME, detail, true);
    }

    static Problem busy(int waiting) {
        String detail = waiting + " requests are already waiting; this one was not accepted";
        return new Problem(503, ApiRefusal.BUSY, detail, true);
    }

    static Problem internal() {
        return internal("the agent's log has the details");
    }

    static Problem internal(String detail) {
        return new Problem(500, ApiRefusal.INTERNAL, detail, false);
    }

    /** For the router's own refusals. */
    static Problem ofStatus(int status) {
        return switch (status) {
            case 404 -> new Problem(404, ApiRefusal.NOT_FOUND, "this agent does not serve the path", false);
            case 405 -> new Problem(405, ApiRefusal.METHOD_NOT_ALLOWED, "the path does not support this method", false);
            case 406 -> new Problem(406, ApiRefusal.NOT_ACCEPTABLE, "answers are application/json", false);
            case 413 -> new Problem(413, ApiRefusal.BODY_TOO_LARGE, "a body has at most 64 KiB", false);
            case 415 -> new Problem(415, ApiRefusal.UNSUPPORTED_MEDIA_TYPE, "send application/json", false);
            case 400 -> badRequest("the request cannot be read");
            default -> internal();
        };
    }

    Answer answer() {
        var body = new AgentResponses.Problem(TYPES + code, title, status, code, detail, retryable);
        return new Answer(status, "application/problem+json", new JsonObject(Messages.toMap(body)));
    }
}
