package io.quorumfence.coordinator.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/notifications}: an entry for each cell that has receivers. Coordinators read it from each other. */
public record Notifications(List<Sender> cells) {
    /**
     * One coordinator's part in the notifications of one cell.
     *
     * @param process changes with each start
     * @param ready false during its first seconds, in which it only listens
     * @param seesCell at least half of the hosts that should be up answer it
     * @param version changes when the notices do
     * @param notices empty if the caller knows this version
     */
    public record Sender(
            String cell,
            String coordinator,
            String process,
            long startedMs,
            boolean ready,
            boolean seesCell,
            List<ReceiverState> receivers,
            String version,
            List<Notice> notices) {}

    /**
     * One coordinator's latest attempt to reach one receiver.
     *
     * @param turn the coordinator with the lowest sends
     * @param trouble empty unless that attempt failed
     * @param probeTrouble absent unless its latest probe failed
     */
    public record ReceiverState(
            String receiver,
            long turn,
            long triedMs,
            String trouble,
            @Nullable String probeTrouble) {}

    /** {@code POST /v1/notifications/test}. */
    public record TestResults(List<TestResult> results) {}

    /** @param trouble empty if the receiver accepted the message */
    public record TestResult(String cell, String coordinator, String receiver, String trouble) {}
}
