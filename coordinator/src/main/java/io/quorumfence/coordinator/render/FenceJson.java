package io.quorumfence.coordinator.render;

import io.quorumfence.coordinator.core.FenceRequest;
import io.vertx.core.json.JsonObject;

/** A fence request's verdict as the history keeps it. Pure; any thread. */
public final class FenceJson {
    private FenceJson() {}

    public static JsonObject of(FenceRequest request) {
        return ApiJson.object(VerdictViews.fence(request));
    }
}
