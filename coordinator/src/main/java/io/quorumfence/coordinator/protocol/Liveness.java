package io.quorumfence.coordinator.protocol;

import java.util.List;

/**
 * {@code GET /health}: whether the coordinator works. It says nothing about any host.
 *
 * @param status up, or stopped after a fault
 */
public record Liveness(String status, List<CellAgents> cells, HistoryState history) {
    public record CellAgents(String cell, int agents, long answering) {}

    /**
     * Whether the history keeps up.
     *
     * @param state ok or failing
     */
    public record HistoryState(String state, String trouble, int queued, long lost) {}
}
