package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.AgentReply;
import io.quorumfence.coordinator.protocol.Liveness;
import io.quorumfence.coordinator.protocol.Problem;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.RefusalCode;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import java.util.function.Function;

/**
 * What goes back to a caller.
 *
 * @param body a record of the package {@code protocol}
 */
record Reply(int status, Record body, Map<String, String> headers) {
    static Reply json(int status, Record body) {
        return new Reply(status, body, Map.of());
    }

    /** Answers with status 200. */
    static void ok(RoutingContext request, Record body) {
        json(200, body).send(request);
    }

    Reply with(String header, String value) {
        return new Reply(status, body, Map.of(header, value));
    }

    /** Retryable if the status says that the coordinator is unavailable or busy. */
    static Reply refusal(int status, RefusalCode code, String detail) {
        return refusal(status, code, detail, status == 503 || status == 429);
    }

    static Reply refusal(int status, RefusalCode code, String detail, boolean retryable) {
        return of(new Problem(
                Problem.typeOf(code.code()), code.sentence(), status, code.code(), detail, retryable, code.remedy()));
    }

    /** For a code that came from an agent or the gate as text, and may be of a newer release. */
    static Reply relayed(int status, String code, String detail, boolean retryable) {
        return RefusalCode.of(code)
                .map(known -> refusal(status, known, detail, retryable))
                .orElseGet(() -> of(new Problem(
                        Problem.typeOf(code), "The request was refused.", status, code, detail, retryable, null)));
    }

    static Reply relayed(int status, String code, String detail) {
        return relayed(status, code, detail, status == 503);
    }

    /**
     * Passes on what one agent made of an operator's order.
     *
     * @param doubt what to add if the order may have reached an agent that then gave no answer
     */
    static <A> Reply relayed(AgentReply<A> reply, String doubt, Function<A, Record> receipt) {
        A body = reply.body();
        String detail = "host " + reply.agent() + ": " + reply.detail()
                + (reply.status() == 0 && reply.isInDoubt() ? "; " + doubt : "");
        return body == null ? relayed(reply.relayedStatus(), reply.code(), detail) : json(200, receipt.apply(body));
    }

    private static Reply of(Problem problem) {
        Reply reply = json(problem.status(), problem);
        return problem.status() == 503 ? reply.with("Retry-After", "1") : reply;
    }

    static Reply badRequest(String detail) {
        return refusal(400, ApiRefusal.BAD_REQUEST, detail);
    }

    static Reply notFound(String what) {
        return refusal(404, ApiRefusal.NOT_FOUND, what);
    }

    /** For the router's own refusals. */
    static Reply ofStatus(int status) {
        return switch (status) {
            case 400 -> badRequest("the request cannot be read");
            case 404 -> notFound("this coordinator does not serve the path");
            case 405 -> refusal(405, ApiRefusal.METHOD_NOT_ALLOWED, "the path does not support this method");
            case 406 -> refusal(406, ApiRefusal.NOT_ACCEPTABLE, "answers are application/json");
            case 413 -> refusal(413, ApiRefusal.BODY_TOO_LARGE, "a body has at most 16 KiB, one with many VMs 512 KiB");
            case 415 -> refusal(415, ApiRefusal.UNSUPPORTED_MEDIA_TYPE, "send application/json");
            default -> refusal(500, ApiRefusal.INTERNAL, "the coordinator's log has the details");
        };
    }

    void send(RoutingContext request) {
        HttpServerResponse response = request.response();
        if (response.ended() || response.closed()) {
            return;
        }
        boolean isProblem = status >= 400 && !(body instanceof Liveness);
        response.setStatusCode(status)
                .putHeader("Content-Type", isProblem ? "application/problem+json" : "application/json")
                .putHeader("Cache-Control", "no-store");
        headers.forEach(response::putHeader);
        response.end(ApiJson.text(body));
    }
}
