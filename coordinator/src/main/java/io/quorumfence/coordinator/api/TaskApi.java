package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.protocol.Task;
import io.quorumfence.coordinator.status.CellPictures;
import io.quorumfence.coordinator.status.core.Tasks;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

/** Serves the list of what operators have asked for. Belongs to the gate's loop. */
public final class TaskApi {
    private final GateLoop gate;
    private final CellPictures pictures;

    public TaskApi(GateLoop gate, CellPictures pictures) {
        this.gate = gate;
        this.pictures = pictures;
    }

    public void mount(Router router) {
        Bodies.get(router, "/v1/tasks", this::list);
    }

    private void list(RoutingContext request) throws Refused {
        CellView view = Records.only(request, gate);
        HistoryApi.page(
                request,
                limit -> Future.succeededFuture(new Task.TaskList(pictures.planner(view.cell())
                        .map(planner -> Tasks.of(planner, pictures.of(view), limit, System.currentTimeMillis()))
                        .orElse(List.of()))));
    }
}
