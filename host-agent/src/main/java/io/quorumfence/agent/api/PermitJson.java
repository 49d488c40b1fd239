package io.quorumfence.agent.api;

import io.quorumfence.model.Permit;
import io.quorumfence.wire.api.AgentResponses;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.JsonObject;

/** A permit as the agent shows it. Pure; any thread. */
public final class PermitJson {
    private PermitJson() {}

    public static JsonObject of(Permit permit) {
        return new JsonObject(Messages.toMap(AgentResponses.PermitBody.of(permit)));
    }
}
