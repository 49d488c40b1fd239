package io.quorumfence.coordinator.live;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumfence.coordinator.view.CellStatus;
import io.quorumfence.coordinator.view.HostState;
import io.quorumfence.model.CellId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Message;
import io.quorumfence.model.message.StartRefusal;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Exports the states of hosts, alerts and the count of VMs that are down, as {@code qf status} shows them. */
public final class ConditionMetrics {
    private ConditionMetrics() {}

    public static void bind(MeterRegistry registry, CellPictures pictures, CellId cell) {
        Gauge.builder(
                        "quorumfence_vms_down",
                        () -> read(pictures, cell, status -> status.vmCounts().down()))
                .description("VMs that have stopped and are not being restarted")
                .tag("cell", cell.value())
                .register(registry);
        Stream.<Message>concat(Stream.of(AlertCode.values()), Stream.of(ApiRefusal.NO_AGENTS, StartRefusal.NO_RECORD))
                .forEach(code -> Gauge.builder(
                                "quorumfence_cell_alert",
                                () -> read(pictures, cell, status -> raises(status, code) ? 1 : 0))
                        .description("1 while the coordinator itself raises an alert with this code")
                        .tags("cell", cell.value(), "code", code.code())
                        .register(registry));
        for (HostState state : HostState.values()) {
            ToIntFunction<CellStatus> count = status -> (int) status.hosts().stream()
                    .filter(host -> host.state() == state)
                    .count();
            if (state != HostState.REMOVED) {
                Gauge.builder("quorumfence_hosts", () -> read(pictures, cell, count))
                        .description("Hosts by their state in qf status")
                        .tags("cell", cell.value(), "state", state.word())
                        .register(registry);
            }
        }
    }

    /** Agents export their own alerts. */
    private static boolean raises(CellStatus status, Message code) {
        return status.alerts().stream()
                .anyMatch(alert -> code.is(alert.code()) && alert.raisedBy().isEmpty());
    }

    private static int read(CellPictures pictures, CellId cell, ToIntFunction<CellStatus> count) {
        return pictures.latest(cell)
                .map(picture -> count.applyAsInt(picture.status()))
                .orElse(0);
    }
}
