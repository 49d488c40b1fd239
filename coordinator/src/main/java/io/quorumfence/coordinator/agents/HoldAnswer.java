package io.quorumfence.coordinator.agents;

import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.HostRefusal;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.client.HttpResponse;

/**
 * What became of a hold or release on one host.
 *
 * @param code of the refusal; empty if the host accepted it
 * @param mayHaveChanged false if the host's hold is certainly as it was
 */
public record HoldAnswer(String code, String detail, boolean mayHaveChanged) {
    public static final HoldAnswer ACCEPTED = new HoldAnswer("", "", true);

    public static HoldAnswer silent(String why, boolean mayHaveChanged) {
        return new HoldAnswer(
                ApiRefusal.AGENT_SILENT.code(), "the agent does not answer (" + why + ")", mayHaveChanged);
    }

    static HoldAnswer of(HttpResponse<Buffer> response) {
        return response.statusCode() == 200 ? ACCEPTED : of(AgentRefusal.of(response));
    }

    private static HoldAnswer of(AgentRefusal refusal) {
        return ApiRefusal.AGENT_UNREADABLE.is(refusal.code())
                ? silent(refusal.detail(), true)
                : new HoldAnswer(refusal.code(), refusal.detail(), HostRefusal.NO_ANSWER_IN_TIME.is(refusal.code()));
    }

    public boolean isAccepted() {
        return code.isEmpty();
    }
}
