package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.recovery.RecoveryLoop;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.model.CellId;
import io.quorumfence.model.message.ApiRefusal;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Passes a request to the recovery loop of its cell, once that loop can answer. Belongs to the gate's loop. */
final class RecoveryEndpoints {
    /** Longer than the planner waits for one catalog, and shorter than {@code qf} waits for an answer. */
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(12);

    private static final long RETRY_MS = 250;

    private final GateLoop gate;
    private final Map<CellId, RecoveryLoop> loops;

    /** Answers a request, unless it throws. */
    interface Action {
        void run(RoutingContext request, CellView view, RecoveryLoop loop) throws BadBody;
    }

    RecoveryEndpoints(GateLoop gate, Map<CellId, RecoveryLoop> loops) {
        this.gate = gate;
        this.loops = loops;
    }

    Bodies.Endpoint inCell(Action action) {
        return request -> run(request, Records.only(request, gate), action);
    }

    /** A power failure may already have taken a host or the storages. */
    Bodies.Endpoint inAnyState(Action action) {
        return request -> withLoop(request, Records.only(request, gate), action);
    }

    /** The planner pauses whenever an agent returns, until it has that agent's catalog. The request waits with it. */
    void run(RoutingContext request, CellView view, Action action) throws BadBody {
        withLoop(request, view, whenCurrent(action, gate.nowNs() + WAIT_NS));
    }

    /** Serves the request again after a moment, unless its caller has given up by then. */
    static void retry(RoutingContext request, Bodies.Endpoint endpoint) {
        request.vertx().timer(RETRY_MS).onSuccess(later -> {
            try {
                if (!request.response().closed()) {
                    Bodies.handler(endpoint).handle(request);
                }
            } catch (RuntimeException bug) {
                request.fail(bug);
            }
        });
    }

    private Action whenCurrent(Action action, long endNs) {
        return (request, view, loop) -> {
            if (view.record().isPresent() && loop.planner().isCurrent()) {
                action.run(request, view, loop);
            } else if (view.record().isPresent() && gate.nowNs() < endNs) {
                CellId cell = view.state().cell();
                Action again = whenCurrent(action, endNs);
                retry(request, same -> again.run(same, Records.view(gate, cell).orElseThrow(), loop));
            } else {
                RecoveryApi.unavailable("the agents have not sent the cell record and their VM catalogs yet")
                        .send(request);
            }
        };
    }

    private void withLoop(RoutingContext request, CellView view, Action action) throws BadBody {
        CellId cell = view.state().cell();
        RecoveryLoop loop = loops.get(cell);
        if (loop == null) {
            String remedy = "set recovery.mode of cell " + cell + " to restart or manual in coordinator.yaml";
            Reply.refusal(409, ApiRefusal.RECOVERY_OFF, remedy).send(request);
        } else {
            action.run(request, view, loop);
        }
    }
}
