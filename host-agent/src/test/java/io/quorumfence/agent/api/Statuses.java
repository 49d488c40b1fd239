package io.quorumfence.agent.api;

import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.StatusMessage;
import java.nio.charset.StandardCharsets;

/** Small statuses of host h1. */
public final class Statuses {
    private Statuses() {}

    public static StatusMessage idle() {
        return of("JOINED", 9_000);
    }

    static StatusMessage of(String phase, long remainingMs) {
        String json = """
                {"v": 1, "cell": "c", "host": "h1", "counter": 1, "bootId": "00000000-0000-0000-0000-000000000001",
                 "phase": "%s", "lease": {"live": true, "remainingMs": %d},
                 "keeper": {"alive": true, "watchdogOpen": true, "latched": false},
                 "storages": [], "hosts": [], "vms": [], "vmsComplete": true, "alerts": []}
                """.formatted(phase, remainingMs);
        try {
            return Messages.readResponse(Messages.parse(json.getBytes(StandardCharsets.UTF_8)), StatusMessage.class);
        } catch (InvalidMessage e) {
            throw new IllegalStateException(e);
        }
    }
}
