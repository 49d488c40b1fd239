package io.quorumfence.coordinator.agents;

import io.quorumfence.wire.api.AgentResponses;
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
        return Answers.carriedOut(
                response,
                AgentResponses.Member.class,
                now -> new MemberAnswer(200, "", "", now.state(), now.hosts()),
                refusal -> no(refusal.status(), refusal.code(), refusal.by(agent)));
    }
}
