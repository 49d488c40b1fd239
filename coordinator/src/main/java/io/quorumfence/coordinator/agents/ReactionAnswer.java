package io.quorumfence.coordinator.agents;

import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.AgentResponses;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.client.HttpResponse;

/**
 * What an agent answered to its switch.
 *
 * @param text one line for people
 */
public record ReactionAnswer(HostId host, boolean done, String text) {

    static ReactionAnswer of(AgentAddress agent, HttpResponse<Buffer> response) {
        return Answers.carriedOut(
                response,
                AgentResponses.Reaction.class,
                now -> of(agent.host(), now),
                refusal -> new ReactionAnswer(
                        agent.host(), false, "HTTP " + response.statusCode() + ": " + refusal.detail()));
    }

    private static ReactionAnswer of(HostId host, AgentResponses.Reaction now) {
        String still = Boolean.TRUE.equals(now.owed()) && "disarmed".equals(now.inForce())
                ? "; it still fences itself until its peers have seen the change"
                : "";
        // An older agent says nothing of it.
        boolean forgotten = Boolean.FALSE.equals(now.kept());
        String until = forgotten ? ", but its local disk has not kept that: the next boot may not know of it" : "";
        return new ReactionAnswer(host, !forgotten, "in force: " + now.inForce() + until + still);
    }
}
