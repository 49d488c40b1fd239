package io.quorumfence.coordinator.protocol;

import java.util.List;

/** {@code GET /v1/audit}, newest first. */
public record Audit(List<Call> calls) {
    /**
     * One call that asked for a change.
     *
     * @param authenticated false if {@code by} is only what the caller claimed
     * @param status 0 if the caller hung up before the answer
     */
    public record Call(
            long seq,
            String at,
            String by,
            boolean authenticated,
            String address,
            String call,
            int status,
            String why) {}
}
