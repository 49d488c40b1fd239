package io.quorumfence.coordinator.gate.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.CellState;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A coordinator of two cells, and a host that was taken out of the first one. */
class PlacementTest {
    private static final HostId REMOVED = new HostId("h9");
    private static final CellId OTHER = new CellId("other");

    private final GateBench bench = new GateBench();

    private Map<CellId, CellState> cells(String... hostsOfTheOther) {
        bench.record.members.add(REMOVED);
        bench.statuses();
        CellState here = bench.state.cell(GateBench.CELL).orElseThrow();
        List<HostId> others = List.of(hostsOfTheOther).stream().map(HostId::new).toList();
        return Map.of(GateBench.CELL, here, OTHER, CellState.of(OTHER, others));
    }

    private StartQuestion question(@Nullable CellId named) {
        return new StartQuestion(GateBench.VM, REMOVED, bench.h2.id, List.of(), named);
    }

    /** Its VMs may still have to start again, though nobody polls it any more. */
    @Test
    void theRecordKnowsAHostThatIsNoLongerConfigured() {
        assertThat(Placement.cellOf(question(null), cells("x1", "x2"))).contains(GateBench.CELL);
    }

    /** The record's old proof would let a VM start here that runs there. */
    @Test
    void aHostThatServesAnotherCellSinceIsNotJudgedByItsOldOne() {
        Map<CellId, CellState> cells = cells("x1", REMOVED.value());
        assertThat(Placement.cellOf(question(null), cells)).isEmpty();
        assertThat(Placement.cellOf(question(GateBench.CELL), cells)).isEmpty();
        assertThat(Placement.refusal(question(GateBench.CELL), cells).text())
                .contains("h9 belongs to a cell other than lab1");
    }
}
