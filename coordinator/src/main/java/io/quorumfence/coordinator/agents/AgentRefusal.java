package io.quorumfence.coordinator.agents;

import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.wire.api.AgentResponses;
import io.quorumfence.wire.api.InvalidMessage;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.client.HttpResponse;

/**
 * Why an agent has not carried out an operator's order.
 *
 * @param status the HTTP status that the coordinator gives its own caller
 */
record AgentRefusal(int status, String code, String detail) {
    /** Reads any answer but the expected one. An agent that does not know the path is too old. */
    static AgentRefusal of(HttpResponse<Buffer> response) {
        int status = response.statusCode();
        if (status == 404) {
            return new AgentRefusal(
                    409, ApiRefusal.AGENT_TOO_OLD.code(), "its agent is too old; upgrade it to 0.6.0 first");
        }
        try {
            var problem = Answers.read(response, AgentResponses.Problem.class);
            return new AgentRefusal(status >= 500 ? 503 : 409, problem.code(), Answers.detail(problem, status));
        } catch (InvalidMessage e) {
            return unreadable(status);
        }
    }

    static AgentRefusal unreadable(int status) {
        return new AgentRefusal(
                503, ApiRefusal.AGENT_UNREADABLE.code(), "HTTP " + status + ", and no JSON that can be read");
    }

    /** The detail, after the host's name. */
    String by(AgentAddress agent) {
        return "host " + agent.host() + ": " + detail;
    }
}
