package io.quorumfence.coordinator.gate.core;

import io.quorumfence.coordinator.cell.core.CellState;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.Verdict.Refuse;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the cell of a request: the named one, or the only one that knows its hosts. A removed host still counts for its
 * old cell, unless it has joined another, because the old proof does not cover the VMs that it runs there.
 */
final class Placement {
    private Placement() {}

    static Optional<CellId> cellOf(StartQuestion question, Map<CellId, CellState> cells) {
        CellId named = question.cell();
        if (named != null) {
            return Optional.ofNullable(cells.get(named))
                    .filter(cell -> !isOfAnother(question.lastHost(), cell, cells))
                    .map(CellState::cell);
        }
        if (cells.size() == 1) {
            return Optional.of(cells.keySet().iterator().next());
        }
        List<CellId> fitting = cells.values().stream()
                .filter(cell -> cell.agents().containsKey(question.destination())
                        && cell.knows(question.lastHost())
                        && !isOfAnother(question.lastHost(), cell, cells))
                .map(CellState::cell)
                .toList();
        return fitting.size() == 1 ? Optional.of(fitting.get(0)) : Optional.empty();
    }

    private static boolean isOfAnother(HostId host, CellState here, Map<CellId, CellState> cells) {
        return !here.agents().containsKey(host)
                && cells.values().stream().anyMatch(cell -> cell.agents().containsKey(host));
    }

    static Refuse refusal(StartQuestion question, Map<CellId, CellState> cells) {
        if (question.cell() != null && cells.containsKey(question.cell())) {
            String text = "host " + question.lastHost() + " belongs to a cell other than " + question.cell();
            return new Refuse(Reason.CELL_UNKNOWN, text, List.of());
        }
        if (question.cell() != null) {
            return new Refuse(Reason.CELL_UNKNOWN, "cell " + question.cell() + " is not configured here", List.of());
        }
        Optional<HostId> stranger = Stream.of(question.lastHost(), question.destination())
                .filter(host ->
                        cells.values().stream().noneMatch(cell -> cell.agents().containsKey(host)))
                .findFirst();
        return stranger.map(host ->
                        new Refuse(Reason.UNKNOWN_HOST, "host " + host + " is in no configured cell", List.of()))
                .orElseGet(() -> new Refuse(
                        Reason.CELL_UNKNOWN,
                        "hosts " + question.lastHost() + " and " + question.destination()
                                + " fit no cell or several; name the cell",
                        List.of()));
    }
}
