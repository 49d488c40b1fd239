package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.VmUuid;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.gate.core.Verdict.Pending;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.VmNames;
import io.quorumfence.wire.api.RecordMessage;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the cells that a request names, and what their agents have reported. Belongs to the gate's loop. */
final class Records {
    private Records() {}

    static Optional<CellView> view(GateLoop gate, @Nullable CellId cell) {
        return cell == null
                ? Optional.empty()
                : gate.state()
                        .cell(cell)
                        .map(known -> CellView.of(known, gate.state().policy(), gate.nowNs()));
    }

    static Stream<CellView> all(GateLoop gate) {
        return gate.state().cells().keySet().stream().flatMap(cell -> view(gate, cell).stream());
    }

    /** The cells that {@code ?cell=} names; all without it. */
    static List<CellView> named(RoutingContext request, GateLoop gate) {
        List<String> named = request.queryParam("cell");
        return gate.state().cells().keySet().stream()
                .filter(cell -> named.isEmpty() || named.contains(cell.value()))
                .flatMap(cell -> view(gate, cell).stream())
                .toList();
    }

    /** As {@link #named}, but at least one. */
    static List<CellView> some(RoutingContext request, GateLoop gate) throws Refused {
        List<CellView> views = named(request, gate);
        if (views.isEmpty()) {
            throw new Refused(404, ApiRefusal.CELL_UNKNOWN, "this coordinator has no such cell");
        }
        return views;
    }

    /** The one cell that a wish is for. */
    static CellView only(RoutingContext request, GateLoop gate) throws Refused {
        List<CellView> views = named(request, gate);
        if (views.size() != 1) {
            throw new Refused("add ?cell= with the name of one cell of this coordinator");
        }
        return views.get(0);
    }

    /** Hosts whose agents answer; first those that are fit, for the others could only refuse a wish. */
    static List<HostId> answering(CellView view) {
        return view.hosts().stream()
                .filter(host -> view.answering(host).isPresent())
                .sorted(Comparator.comparing(
                        host -> view.answering(host).filter(AgentStatus::isFit).isEmpty()))
                .toList();
    }

    static Optional<RecordMessage> newest(GateLoop gate, @Nullable CellId cell) {
        return view(gate, cell).flatMap(CellView::record);
    }

    /** Adds {@code vmName} to a row of the history or of an agent's page that has a {@code vm}. */
    static JsonObject withVmName(JsonObject row, VmNames names) {
        Optional.ofNullable(row.getString("vm"))
                .flatMap(VmUuid::parse)
                .flatMap(names::of)
                .ifPresent(name -> row.put("vmName", name));
        return row;
    }

    static <T extends Record> List<T> rows(List<JsonObject> rows, Class<T> type, VmNames names) {
        return rows.stream()
                .map(row -> ApiReader.read(withVmName(row, names), type))
                .toList();
    }

    /** The time until a pending request is refused, at the present storage latency. */
    static long deadlineInMs(GateLoop gate, @Nullable CellId cell, Pending pending) {
        long extraNs = view(gate, cell)
                .map(view -> view.extraWaitNs(pending.awaited()))
                .orElse(0L);
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(pending.deadlineNs() + extraNs - gate.nowNs()));
    }

    static HostId member(HostId host, CellView view) throws Refused {
        if (!view.hosts().contains(host)) {
            throw new Refused(404, ApiRefusal.UNKNOWN_HOST, "the cell has no host " + host);
        }
        return host;
    }
}
