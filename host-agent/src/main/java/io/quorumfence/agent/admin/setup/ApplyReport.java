package io.quorumfence.agent.admin.setup;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** What {@code qf cell apply --json} tells a script it has found and done, also if it ends early. One thread. */
public final class ApplyReport {
    final List<String> differences = new ArrayList<>();
    final List<String> losses = new ArrayList<>();
    /** Those that were begun, or that a dry run would begin. */
    final List<String> steps = new ArrayList<>();

    final List<String> leftToDo = new ArrayList<>();

    public String json(boolean dryRun) {
        return new JsonObject()
                .put("dryRun", dryRun)
                .put("changed", !steps.isEmpty())
                .put("differences", differences)
                .put("losses", losses)
                .put("steps", steps)
                .put("leftToDo", leftToDo)
                .encodePrettily();
    }
}
