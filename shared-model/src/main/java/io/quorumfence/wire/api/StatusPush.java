package io.quorumfence.wire.api;

import org.jspecify.annotations.Nullable;

/**
 * The headers by which an agent pushes its status. A caller names the status that it has, and leaves its request with
 * the agent. The agent answers as soon as the status changes. If nothing but its {@link StatusTimes} has changed by the
 * end of the wait, it sends only those, as a sign of life. An agent of 0.6 ignores the headers and answers at once.
 */
public final class StatusPush {
    /** In a request, the tag of the status that the caller has. Another order of the times needs another name. */
    public static final String SEEN = "Qf-Seen-Status";
    /** In a request, for how long the agent may keep it while the status stays the same. */
    public static final String WAIT_MS = "Qf-Wait-Ms";
    /** In an answer, names the status apart from its times. If it is the tag that was seen, the body is the times. */
    public static final String TAG = "Qf-Status";
    /** In an answer, how long after the request's arrival the agent began to take the status. */
    public static final String HELD_MS = "Qf-Held-Ms";

    public static final long WAIT_MAX_MS = 30_000;

    private StatusPush() {}

    /** The value of {@link #WAIT_MS} or {@link #HELD_MS}, up to a limit. It is 0 if missing or malformed. */
    public static long ms(@Nullable String header, long maxMs) {
        try {
            return header == null ? 0 : Math.max(0, Math.min(maxMs, Long.parseLong(header)));
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
