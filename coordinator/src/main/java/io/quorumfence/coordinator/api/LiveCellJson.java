package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.core.CellHealth;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.recovery.Risks;
import io.quorumfence.coordinator.core.status.AgentStatus;
import io.quorumfence.coordinator.core.status.HostTerms;
import io.quorumfence.coordinator.live.CellChanges;
import io.quorumfence.coordinator.live.Visibility;
import io.quorumfence.model.HostId;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A cell's state for the live page: what {@link HostsJson} says, small enough to send every second for 64 hosts. */
final class LiveCellJson {
    /** The suspect has a line of its own; in a large cell, one more from each peer would bury other problems. */
    private static final String REPEATED_BY_PEERS = ": host-suspected: ";

    private LiveCellJson() {}

    static JsonObject of(CellView view, CellChanges changes, Risks risks) {
        CellHealth health = CellHealth.of(view);
        List<HostId> hosts = view.hosts().stream()
                .filter(host ->
                        view.record().filter(record -> record.isOut(host)).isEmpty())
                .toList();
        return JsonObject.of("cell", view.state().cell().value())
                .put("verdict", health.level().name().toLowerCase(Locale.ROOT))
                .put(
                        "problems",
                        health.problems().stream()
                                .filter(line -> !line.contains(REPEATED_BY_PEERS))
                                .toList())
                .put("failover", HostsJson.failover(view, risks))
                .put("risks", RecoveryJson.risks(risks))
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
        return JsonObject.of("host", host.value(), "state", HostsJson.state(host, view))
                .put("answers", own.isPresent())
                .put("incarnation", HostsJson.life(host, view))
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
