package io.quorumfence.coordinator.shell;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.FailoverOutlook;
import io.quorumfence.coordinator.core.GateState;
import io.quorumfence.model.CellId;

/** Exports what {@code qf status} says about the next host failure. */
public final class FailoverMetrics {
    private FailoverMetrics() {}

    public static void bind(MeterRegistry registry, GateLoop gate) {
        for (CellId cell : gate.state().cells().keySet()) {
            Gauge.builder("quorumfence_failures_survived", () -> survived(gate, cell))
                    .description("How many more hosts may fail in turn, with their VMs still getting permits")
                    .tag("cell", cell.value())
                    .register(registry);
        }
    }

    private static int survived(GateLoop gate, CellId cell) {
        GateState state = gate.state();
        return FailoverOutlook.of(CellView.of(state.cell(cell).orElseThrow(), state.policy(), gate.nowNs()))
                .survives();
    }
}
