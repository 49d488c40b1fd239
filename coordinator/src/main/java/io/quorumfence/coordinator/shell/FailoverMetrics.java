package io.quorumfence.coordinator.shell;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.CoordinatorCensus;
import io.quorumfence.coordinator.core.FailoverOutlook;
import io.quorumfence.coordinator.core.GateState;
import io.quorumfence.coordinator.core.recovery.Risks;
import io.quorumfence.model.CellId;
import java.util.function.Function;

/** Exports what {@code qf status} says about the next host failure. */
public final class FailoverMetrics {
    private FailoverMetrics() {}

    public static void bind(
            MeterRegistry registry,
            GateLoop gate,
            Function<CellId, Risks> risks,
            Function<CellId, CoordinatorCensus> coordinators) {
        for (CellId cell : gate.state().cells().keySet()) {
            Gauge.builder(
                            "quorumfence_failures_survived",
                            () -> survived(gate, cell, risks.apply(cell), coordinators.apply(cell)))
                    .description("How many more hosts may fail in turn, with their VMs still coming back")
                    .tag("cell", cell.value())
                    .register(registry);
        }
    }

    private static int survived(GateLoop gate, CellId cell, Risks risks, CoordinatorCensus coordinators) {
        GateState state = gate.state();
        return coordinators
                .limit(FailoverOutlook.of(CellView.of(state.cell(cell).orElseThrow(), state.policy(), gate.nowNs()))
                        .limitedTo(risks.survives()))
                .survives();
    }
}
