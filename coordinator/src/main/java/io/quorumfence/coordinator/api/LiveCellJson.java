package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.condition.CellPicture;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.HostTerms;
import io.quorumfence.coordinator.live.CellChanges;
import io.quorumfence.coordinator.live.Visibility;
import io.quorumfence.coordinator.render.ApiJson;
import io.quorumfence.model.HostId;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/** A cell's state for the live page, small enough to send every second for 64 hosts. */
final class LiveCellJson {
    private LiveCellJson() {}

    static JsonObject of(CellPicture picture, CellChanges changes) {
        CellView view = picture.view();
        JsonObject status = ApiJson.object(picture.status());
        List<HostId> hosts = picture.status().hosts().stream()
                .map(host -> new HostId(host.host()))
                .toList();
        return JsonObject.of("cell", view.state().cell().value())
                .put("status", status)
                .put("verdict", status.getValue("verdict"))
                .put("problems", picture.problems())
                .put("failover", status.getValue("failover"))
                .put("risks", status.getValue("risks"))
                .put(
                        "hosts",
                        hosts.stream()
                                .map(host -> host(host, view).put("down", changes.isDown(host)))
                                .toList())
                .put("visibility", Visibility.of(view, hosts))
                .put(
                        "unprotected",
                        view.record().stream()
                                .flatMap(record -> record.exempt().stream())
                                .map(entry -> entry.vm().toString())
                                .toList());
    }

    private static JsonObject host(HostId host, CellView view) {
        Optional<AgentStatus> own = view.answering(host);
        Optional<HostTerms> terms = own.map(AgentStatus::terms);
        return JsonObject.of("host", host.value(), "state", HostViews.state(view.assessment(host)))
                .put("answers", own.isPresent())
                .put(
                        "incarnation",
                        HostViews.incarnation(host, view).map(ApiJson::object).orElse(null))
                .put("action", terms.map(HostTerms::action).orElse(null))
                .put("armed", terms.map(HostTerms::armed).orElse(false))
                .put("leaseMs", terms.map(HostTerms::selfMs).orElse(null))
                .put(
                        "leaseRemainingMs",
                        own.map(status -> status.lease().remainingMs()).orElse(null))
                .put(
                        "alerts",
                        own.stream()
                                .flatMap(CellChanges::ownAlerts)
                                .map(AgentStatus.Alert::code)
                                .toList());
    }
}
