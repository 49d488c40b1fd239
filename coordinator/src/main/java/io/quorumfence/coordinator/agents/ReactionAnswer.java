package io.quorumfence.coordinator.agents;

import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.AgentResponses;
import io.quorumfence.wire.api.InvalidMessage;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.client.HttpResponse;

/**
 * What an agent answered to its switch.
 *
 * @param text one line for people
 */
public record ReactionAnswer(HostId host, boolean done, String text) {

    static ReactionAnswer of(AgentAddress agent, HttpResponse<Buffer> response) {
        int status = response.statusCode();
        try {
            if (status == 200) {
                var now = Answers.read(response, AgentResponses.Reaction.class);
                String inForce = now.inForce();
                boolean owed = Boolean.TRUE.equals(now.owed());
                String still = owed && "disarmed".equals(inForce)
                        ? "; it still fences itself until its peers have seen the change"
                        : "";
                // An older agent says nothing of it.
                boolean forgotten = Boolean.FALSE.equals(now.kept());
                String until =
                        forgotten ? ", but its local disk has not kept that: the next boot may not know of it" : "";
                return new ReactionAnswer(agent.host(), !forgotten, "in force: " + inForce + until + still);
            }
            String why = status == 404
                    ? "its agent is too old"
                    : Answers.read(response, AgentResponses.Problem.class).detail();
            return new ReactionAnswer(agent.host(), false, "HTTP " + status + ": " + why);
        } catch (InvalidMessage e) {
            return new ReactionAnswer(agent.host(), false, "HTTP " + status + ", and no JSON that can be read");
        }
    }
}
