package io.quorumfence.agent.telemetry;

import io.quorumfence.model.event.JournalEvent;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The newest actions that this agent withheld in shadow mode, in a cooldown or while disarmed. An operator sees from
 * them what the agent would have done, for example before the cell begins to enforce. Any thread.
 */
public final class WithheldActions {
    private static final int KEPT = 100;

    private final Deque<JsonObject> newestFirst = new ArrayDeque<>();
    private final Instant since = Instant.now();

    synchronized void note(List<JournalEvent> events, long wallMs) {
        for (JournalEvent event : events) {
            if (event instanceof JournalEvent.WouldHave action) {
                newestFirst.addFirst(JsonObject.of(
                        "at", Instant.ofEpochMilli(wallMs).toString(), "what", action.what(), "why", action.why()));
            }
        }
        while (newestFirst.size() > KEPT) {
            newestFirst.removeLast();
        }
    }

    /** The answer to {@code GET /v1/shadow}. */
    public synchronized JsonObject page() {
        return JsonObject.of("v", 1, "since", since.toString(), "withheld", new JsonArray(List.copyOf(newestFirst)));
    }
}
