package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cloudstack.CloudStackChecks;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.StorageOutlook;
import io.quorumfence.coordinator.core.cloudstack.CloudForecast.Restart;
import io.quorumfence.coordinator.core.cloudstack.CloudSize;
import io.quorumfence.coordinator.core.recovery.VmOutlook.Phase;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.view.PlannedVm;
import io.quorumfence.coordinator.view.Recovery;
import io.quorumfence.coordinator.view.StorageAnswer;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.RecoveryRefusal;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;

/**
 * {@code GET /v1/plan?lose=} for cells under CloudStack. It leaves all other plans to {@link RecoveryApi}, which is
 * mounted after it. Belongs to the gate's event loop.
 */
public record CloudPlanApi(GateLoop gate, Map<CellId, CloudStackChecks> clouds) {
    public void mount(Router router) {
        if (!clouds.isEmpty()) {
            router.get("/v1/plan").handler(Bodies.handler(this::plan));
        }
    }

    private void plan(RoutingContext request) throws BadBody {
        CellView view = Records.only(request, gate);
        CloudStackChecks cloud = clouds.get(view.state().cell());
        if (cloud == null
                || request.queryParam("lose").size() != 1
                || !request.queryParam("drain").isEmpty()) {
            request.next();
            return;
        }
        HostId lost =
                Names.of(request, gate).host("lose", request.queryParam("lose").get(0));
        if (!view.hosts().contains(lost)) {
            Reply.refusal(404, ApiRefusal.UNKNOWN_HOST, "the cell has no host " + lost)
                    .send(request);
            return;
        }
        List<StorageAnswer> storages = StorageOutlook.of(view).answers(lost);
        cloud.forecast(lost)
                .map(restarts -> Reply.json(200, plan(lost, restarts, storages)))
                .otherwise(cause -> Reply.refusal(503, ApiRefusal.CLOUD_UNREAD, String.valueOf(cause.getMessage())))
                .onSuccess(reply -> reply.send(request));
    }

    private static Recovery.LossPlan plan(HostId lost, List<Restart> restarts, List<StorageAnswer> storages) {
        return new Recovery.LossPlan(
                lost.value(),
                restarts.stream().allMatch(vm -> vm.problem().isEmpty())
                        && storages.stream()
                                .noneMatch(storage -> storage.mayGo().equals(StorageAnswer.NO)),
                restarts.stream().map(vm -> planned(lost, vm)).toList(),
                null,
                storages.isEmpty() ? null : storages);
    }

    private static PlannedVm planned(HostId lost, Restart vm) {
        if (!vm.cloud().isHa()) {
            RecoveryRefusal why = RecoveryRefusal.CLOUD_NO_HA;
            return planned(lost, vm, Phase.LEFT_ALONE, why.code(), why.sentence());
        }
        return vm.problem().isEmpty()
                ? planned(lost, vm, Phase.STARTING, "", "CloudStack has room, and chooses the host.")
                : planned(lost, vm, Phase.BLOCKED, RecoveryRefusal.NO_HOST.code(), vm.problem());
    }

    private static PlannedVm planned(HostId lost, Restart vm, Phase phase, String code, String detail) {
        CloudSize size = vm.cloud().details().size();
        return new PlannedVm(
                vm.vm().toString(),
                vm.cloud().name(),
                lost.value(),
                phase.word(),
                code,
                detail,
                vm.destination(),
                size == null ? null : size.memoryMiB(),
                null);
    }
}
