package io.quorumfence.coordinator.agents;

import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.wire.api.AgentResponses;
import io.quorumfence.wire.api.InvalidMessage;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.client.HttpResponse;

/**
 * What became of an operator's wish about a member of the cell.
 *
 * @param status of HTTP; 200 when the record has it
 * @param code stable reason code, empty when it was carried out
 * @param state expected, member, leaving or removed; empty when it was not carried out
 * @param hosts how many the cell has once that is done
 */
public record MemberAnswer(int status, String code, String detail, String state, int hosts) {
    public boolean isDone() {
        return status == 200;
    }

    /** Nothing is known to have been changed. */
    public static MemberAnswer no(int status, String code, String detail) {
        return new MemberAnswer(status, code, detail, "", 0);
    }

    static MemberAnswer of(AgentAddress agent, HttpResponse<Buffer> response) {
        int status = response.statusCode();
        String who = "host " + agent.host() + ": ";
        if (status == 404) {
            return no(409, ApiRefusal.AGENT_TOO_OLD.code(), who + "HTTP 404; upgrade the agents of all hosts first");
        }
        try {
            if (status == 200) {
                var now = Answers.read(response, AgentResponses.Member.class);
                return new MemberAnswer(200, "", "", now.state(), now.hosts());
            }
            var problem = Answers.read(response, AgentResponses.Problem.class);
            return no(status >= 500 ? 503 : 409, problem.code(), who + problem.detail());
        } catch (InvalidMessage e) {
            return no(
                    503, ApiRefusal.AGENT_UNREADABLE.code(), who + "HTTP " + status + ", and no JSON that can be read");
        }
    }
}
