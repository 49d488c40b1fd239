package io.quorumfence.coordinator.gate;

import io.quorumfence.coordinator.gate.core.Evidence;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** The parts of a verdict as the history stores them. Pure; any thread. */
public final class VerdictJson {
    private VerdictJson() {}

    public static JsonArray evidence(List<Evidence> evidence) {
        return JsonArray.of(
                VerdictViews.evidence(evidence).stream().map(ApiJson::object).toArray());
    }

    public static List<Evidence> evidence(JsonArray array) {
        List<Evidence> evidence = new ArrayList<>();
        for (int i = 0; i < array.size(); i++) {
            JsonObject json = array.getJsonObject(i);
            evidence.add(new Evidence(
                    json.getString("who"),
                    new HostId(json.getString("host")),
                    json.getString("saw"),
                    json.getString("plane"),
                    json.getLong("ageMs")));
        }
        return evidence;
    }

    public static JsonObject permit(PermitView permit) {
        return ApiJson.object(VerdictViews.permit(permit));
    }

    public static PermitView permit(JsonObject json) {
        return new PermitView(
                json.getLong("id"),
                json.getString("requestId"),
                VmId.of(json.getString("vm")),
                new HostId(json.getString("lastHost")),
                new HostId(json.getString("destination")),
                json.getLong("destinationCounter"),
                PermitStage.valueOf(json.getString("stage")),
                json.getString("rung"),
                null,
                null);
    }

    public static JsonArray hosts(List<HostId> hosts) {
        JsonArray array = new JsonArray();
        hosts.forEach(host -> array.add(host.value()));
        return array;
    }

    public static List<HostId> hosts(JsonArray array) {
        return array.stream().map(name -> new HostId(String.valueOf(name))).toList();
    }
}
