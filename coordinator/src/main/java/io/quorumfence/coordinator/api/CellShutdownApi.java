package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.protocol.Stopping;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.shutdown.CellShutdownCalls;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.StopCalls.CellOrder;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The routes that shut the cell down. Belongs to the gate's loop. */
final class CellShutdownApi {
    private static final long LOOK_MS = 100;
    private static final int LOOKS = 30;

    private CellShutdownApi() {}

    static void showCell(RoutingContext request, CellView view, RecoveryLoop loop) {
        Reply.ok(request, new CellShutdownCalls(view, loop.planner()).show());
    }

    static void shutDownCell(RoutingContext request, CellView view, RecoveryLoop loop) throws Refused {
        Stopping.TimedRequest body = Bodies.read(request, Stopping.TimedRequest.class);
        carryOut(
                request,
                view,
                loop,
                new CellShutdownCalls(view, loop.planner())
                        .order(IntentApi.deadlineMs(body), by(request, body.by()), System.currentTimeMillis()));
    }

    static void cancel(RoutingContext request, CellView view, RecoveryLoop loop) throws Refused {
        String by =
                by(request, Bodies.read(request, Stopping.PlainRequest.class).by());
        carryOut(
                request,
                view,
                loop,
                new CellShutdownCalls(view, loop.planner()).cancel(by, System.currentTimeMillis()));
    }

    private static String by(RoutingContext request, @Nullable String named) throws Refused {
        return Callers.by(request, Objects.requireNonNullElse(named, "unknown"));
    }

    private static void carryOut(
            RoutingContext request, CellView view, RecoveryLoop loop, CellShutdownCalls.Decision decision) {
        if (decision instanceof CellShutdownCalls.Send send) {
            send(request, view, loop, send.order(), send.agents());
        } else if (decision instanceof CellShutdownCalls.Refuse refusal) {
            Reply.refusal(409, refusal.code(), refusal.why()).send(request);
        } else {
            showCell(request, view, loop);
        }
    }

    private static void send(
            RoutingContext request, CellView view, RecoveryLoop loop, CellOrder order, List<HostId> agents) {
        List<Future<Receipt>> receipts = agents.stream()
                .map(host -> loop.shutDownCell(host, order)
                        .compose(receipt -> receipt.accepted()
                                ? Future.succeededFuture(receipt)
                                : Future.<Receipt>failedFuture(host + ": " + receipt.detail())))
                .toList();
        if (receipts.isEmpty()) {
            RecoveryApi.unavailable("no agent confirmed the order: " + "no agent answers")
                    .send(request);
            return;
        }
        Future.any(receipts)
                .compose(taken -> reported(request.vertx(), loop.planner(), order, LOOKS))
                .onSuccess(shown -> showCell(request, view, loop))
                .onFailure(cause -> RecoveryApi.unavailable("no agent confirmed the order: " + cause.getMessage())
                        .send(request));
    }

    private static Future<?> reported(Vertx vertx, Planner planner, CellOrder order, int looks) {
        return looks == 0 || planner.stops().having(order).containsAll(planner.reporting())
                ? Future.succeededFuture()
                : vertx.timer(LOOK_MS).compose(later -> reported(vertx, planner, order, looks - 1));
    }
}
