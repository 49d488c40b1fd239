package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.StorageStatus;
import io.quorumfence.coordinator.cloudstack.CloudStackChecks;
import io.quorumfence.coordinator.cloudstack.core.CloudForecast.Restart;
import io.quorumfence.coordinator.cloudstack.core.CloudSize;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.protocol.CloudStackReport;
import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Recovery;
import io.quorumfence.coordinator.protocol.StorageAnswer;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.RecoveryRefusal;
import io.vertx.core.Future;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;

/**
 * {@code GET /v1/cloudstack}, and {@code GET /v1/plan?lose=} for cells under CloudStack. Belongs to the gate's loop.
 */
public record CloudStackApi(GateLoop gate, Map<CellId, CloudStackChecks> clouds) {
    public void mount(Router router) {
        router.get("/v1/cloudstack").handler(this::check);
        if (!clouds.isEmpty()) {
            Bodies.get(router, "/v1/plan", this::plan);
        }
    }

    private void check(RoutingContext request) {
        List<String> named = request.queryParam("cell");
        List<Future<CloudStackReport.CellFindings>> cells = clouds.entrySet().stream()
                .filter(cell -> named.isEmpty() || named.contains(cell.getKey().value()))
                .map(cell -> cell.getValue()
                        .run()
                        .map(found ->
                                new CloudStackReport.CellFindings(cell.getKey().value(), found)))
                .toList();
        Future.all(cells)
                .onSuccess(all -> Reply.ok(request, new CloudStackReport(all.list())))
                .onFailure(request::fail);
    }

    /** Leaves all other plans to {@link RecoveryApi}, which is mounted later. */
    private void plan(RoutingContext request) throws Refused {
        CellView view = Records.only(request, gate);
        CloudStackChecks cloud = clouds.get(view.cell());
        if (cloud == null
                || request.queryParam("lose").size() != 1
                || !request.queryParam("drain").isEmpty()) {
            request.next();
            return;
        }
        HostId lost = Records.member(
                Names.of(request, gate).host(request.queryParam("lose").get(0)), view);
        List<StorageAnswer> storages = StorageStatus.of(view).answers(lost);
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
