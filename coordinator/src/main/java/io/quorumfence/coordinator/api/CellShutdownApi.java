package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.recovery.CellFacts;
import io.quorumfence.coordinator.core.recovery.Planner;
import io.quorumfence.coordinator.core.recovery.Stops;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.Stopping;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.StopCalls.CellOrder;
import io.quorumfence.model.recovery.VmEntry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The routes that shut the cell down. Belongs to the gate's loop. */
final class CellShutdownApi {
    private static final long LOOK_MS = 100;
    private static final int LOOKS = 30;

    private final GateLoop gate;

    CellShutdownApi(GateLoop gate) {
        this.gate = gate;
    }

    void showCell(RoutingContext request, CellView view, RecoveryLoop loop) {
        Stops stops = loop.planner().stops();
        Optional<CellOrder> order = stops.cellOrder(gate.nowNs());
        Optional<CellFacts> facts = CellFacts.of(view);
        String underWay = stops.isPoweringOff() ? "powering-off" : "stopping-guests";
        List<HostId> having = order.map(stops::having).orElse(List.copyOf(view.hosts()));
        Reply.json(
                        200,
                        new Stopping.CellStop(
                                view.state().cell().value(),
                                order.map(known -> known.cancelled() ? "cancelled" : underWay)
                                        .orElse("none"),
                                order.filter(known -> !known.cancelled())
                                        .map(known -> Math.max(0, known.leftMs()))
                                        .orElse(0L),
                                loop.planner().catalog().wanted().stream()
                                        .filter(entry -> entry.state() == VmEntry.State.RUNNING
                                                && facts.filter(known -> known.isDown(entry))
                                                        .isEmpty())
                                        .map(entry -> entry.profile().name())
                                        .sorted()
                                        .toList(),
                                view.assessments().stream()
                                        .filter(host -> host.belongs()
                                                && host.proof().isEmpty()
                                                && !having.contains(host.host()))
                                        .map(host -> host.host().value())
                                        .toList()))
                .send(request);
    }

    void shutDownCell(RoutingContext request, CellView view, RecoveryLoop loop) throws BadBody {
        Stopping.TimedRequest body = Bodies.read(request, Stopping.TimedRequest.class);
        Stops stops = loop.planner().stops();
        CellOrder order = stops.nextOrder(
                CellFacts.of(view),
                StopApi.deadlineMs(body),
                Callers.by(request, Objects.requireNonNullElse(body.by(), "unknown")),
                System.currentTimeMillis(),
                gate.nowNs());
        List<HostId> older = loop.planner().reporting().stream()
                .filter(host -> !stops.takesOrders(host))
                .toList();
        if (older.isEmpty()) {
            send(request, view, loop, order);
        } else {
            Reply.refusal(
                            409,
                            ApiRefusal.AGENT_TOO_OLD,
                            "upgrade the agent on " + Phrases.some(older) + ", or power all hosts off together")
                    .send(request);
        }
    }

    void cancel(RoutingContext request, CellView view, RecoveryLoop loop) throws BadBody {
        Bodies.read(request, Stopping.PlainRequest.class);
        Stops stops = loop.planner().stops();
        if (stops.isPoweringOff()) {
            Reply.refusal(409, RecoveryRefusal.CELL_SHUTDOWN, "the hosts are already powering off")
                    .send(request);
        } else {
            stops.cellOrder(gate.nowNs())
                    .ifPresentOrElse(
                            order -> send(request, view, loop, order.cancellation()),
                            () -> showCell(request, view, loop));
        }
    }

    /** One agent is enough, because every coordinator passes on what that one reports. */
    private void send(RoutingContext request, CellView view, RecoveryLoop loop, CellOrder order) {
        List<Future<Receipt>> receipts = loop.planner().reporting().stream()
                .map(host -> loop.shutDownCell(host, order)
                        .compose(receipt -> receipt.accepted()
                                ? Future.succeededFuture(receipt)
                                : Future.<Receipt>failedFuture(host + ": " + receipt.detail())))
                .toList();
        if (receipts.isEmpty()) {
            StopApi.unconfirmed("no agent answers").send(request);
            return;
        }
        Future.any(receipts)
                .compose(taken -> reported(request.vertx(), loop.planner(), order, LOOKS))
                .onSuccess(shown -> showCell(request, view, loop))
                .onFailure(cause -> StopApi.unconfirmed(cause.getMessage()).send(request));
    }

    private static Future<?> reported(Vertx vertx, Planner planner, CellOrder order, int looks) {
        return looks == 0 || planner.stops().having(order).containsAll(planner.reporting())
                ? Future.succeededFuture()
                : vertx.timer(LOOK_MS).compose(later -> reported(vertx, planner, order, looks - 1));
    }
}
