package io.quorumfence.coordinator.status;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.Health;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.status.core.Harm;
import io.quorumfence.model.CellId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Message;
import io.quorumfence.model.message.Severity;
import io.quorumfence.model.message.StartRefusal;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Exports to Prometheus what {@code qf status} shows: the verdict, findings, hosts, VMs and alerts. */
public final class ConditionMetrics {
    private ConditionMetrics() {}

    public static void bind(MeterRegistry registry, CellPictures pictures, CellId cell) {
        bindAccount(registry, pictures, cell);
        bindVms(registry, pictures, cell);
        Stream.<Message>concat(Stream.of(AlertCode.values()), Stream.of(ApiRefusal.NO_AGENTS, StartRefusal.NO_RECORD))
                .forEach(code -> bindAlert(registry, pictures, cell, code, AlertCode.severity(code.code())));
        // This one is critical while it keeps VMs from failing over.
        bindAlert(registry, pictures, cell, AlertCode.STORAGES_CHANGED, Severity.CRITICAL);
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

    private static void bindAlert(
            MeterRegistry registry, CellPictures pictures, CellId cell, Message code, Severity severity) {
        Gauge.builder(
                        "quorumfence_cell_alert",
                        () -> read(pictures, cell, status -> raises(status, code, severity) ? 1 : 0))
                .description("1 while the coordinator itself raises an alert with this code")
                .tags("cell", cell.value(), "code", code.code(), "severity", severity.word())
                .register(registry);
    }

    private static void bindAccount(MeterRegistry registry, CellPictures pictures, CellId cell) {
        Gauge.builder(
                        "quorumfence_verdict",
                        () -> pictures.latest(cell)
                                .map(picture -> picture.status().verdict())
                                .orElse(Health.CRITICAL)
                                .ordinal())
                .description("The exit code of qf status: 0 healthy, 1 degraded, 2 critical")
                .tag("cell", cell.value())
                .register(registry);
        for (Harm harm : Harm.values()) {
            ToIntFunction<CellStatus> stands =
                    status -> status.findings().stream().anyMatch(harm::is) ? 1 : 0;
            Gauge.builder("quorumfence_finding", () -> read(pictures, cell, stands))
                    .description("1 while qf status has a finding with this code that is no alert")
                    .tags("cell", cell.value(), "code", harm.word())
                    .tag("severity", harm.severity().word())
                    .register(registry);
        }
        ToIntFunction<CellStatus> survives = status -> status.failover().survives();
        Gauge.builder("quorumfence_failures_survived", () -> read(pictures, cell, survives))
                .description("How many more hosts may fail in turn, with their VMs still coming back")
                .tag("cell", cell.value())
                .register(registry);
    }

    private static void bindVms(MeterRegistry registry, CellPictures pictures, CellId cell) {
        ToIntFunction<CellStatus> down = status -> status.vmCounts().down()
                + status.findings().stream()
                        .filter(Harm.VMS_CANNOT_WRITE::is)
                        .mapToInt(finding -> finding.vms().size())
                        .sum();
        Gauge.builder("quorumfence_vms_down", () -> read(pictures, cell, down))
                .description("VMs that have stopped and are not being restarted, or cannot write")
                .tag("cell", cell.value())
                .register(registry);
        ToIntFunction<CellStatus> running =
                status -> status.vmCounts().running() + status.vmCounts().migrating();
        Gauge.builder("quorumfence_vms_running", () -> read(pictures, cell, running))
                .description("VMs that are known to run and to be able to write, also while they migrate")
                .tag("cell", cell.value())
                .register(registry);
    }

    /** Agents export their own alerts. */
    private static boolean raises(CellStatus status, Message code, Severity severity) {
        return status.alerts().stream()
                .filter(alert -> alert.severity() == severity)
                .anyMatch(alert -> code.is(alert.code()) && alert.raisedBy().isEmpty());
    }

    private static int read(CellPictures pictures, CellId cell, ToIntFunction<CellStatus> count) {
        return pictures.latest(cell)
                .map(picture -> count.applyAsInt(picture.status()))
                .orElse(0);
    }
}
