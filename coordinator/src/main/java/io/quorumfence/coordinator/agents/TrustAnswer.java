package io.quorumfence.coordinator.agents;

import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.AgentResponses;
import io.quorumfence.wire.api.InvalidMessage;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.client.HttpResponse;

/**
 * What one agent made of the order to trust a host's fence devices again.
 *
 * @param code of the refusal; empty if the agent carried the order out
 */
public record TrustAnswer(HostId agent, boolean wasDistrusted, String code, String detail) {
    static TrustAnswer of(AgentAddress agent, HttpResponse<Buffer> response) {
        if (response.statusCode() != 200) {
            return refused(agent, AgentRefusal.of(response));
        }
        try {
            boolean was =
                    Answers.read(response, AgentResponses.DeviceTrust.class).wasDistrusted();
            return new TrustAnswer(agent.host(), was, "", "");
        } catch (InvalidMessage e) {
            return refused(agent, AgentRefusal.unreadable(200));
        }
    }

    static TrustAnswer refused(AgentAddress agent, AgentRefusal refusal) {
        return new TrustAnswer(agent.host(), false, refusal.code(), refusal.detail());
    }

    public boolean isSettled() {
        return code.isEmpty();
    }
}
