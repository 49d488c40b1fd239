package io.quorumfence.agent.api;

import io.quorumfence.agent.peer.MalformedJson;
import io.quorumfence.agent.peer.PeerJson;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.CellRules;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.RecordImage;
import io.quorumfence.wire.api.PeerMessages;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The two requests by which a host's own tools take its agent through a change of the quorum storages. Any thread. */
public final class StorageCalls {
    public static final String CLOSE_PATH = "/v1/storages/close";
    public static final String RECORD_PATH = PeerJson.RECORD_PATH;

    private StorageCalls() {}

    public static JsonObject close(List<StorageId> next, StorageId places) {
        String ids = next.stream().map(StorageId::value).collect(Collectors.joining(","));
        return PeerJson.write(new PeerMessages.CloseStorages(PeerJson.VERSION, ids, places));
    }

    public static JsonObject record(CellRecord record) {
        return PeerJson.write(PeerJson.shown(record));
    }

    static Waiting.Question question(String path, JsonObject body) throws MalformedJson {
        return path.equals(CLOSE_PATH) ? closing(body) : showing(body);
    }

    private static Waiting.Question closing(JsonObject body) throws MalformedJson {
        var asked = PeerJson.read(body, PeerMessages.CloseStorages.class);
        try {
            List<StorageId> next = Stream.of(asked.storages().split(",", -1))
                    .map(StorageId::new)
                    .toList();
            if (next.size() > CellRules.STORAGES_MAX) {
                throw new MalformedJson("a cell has at most " + CellRules.STORAGES_MAX + " storages");
            }
            return id -> new RequestObservation.StoragesAsked(id, next, asked.places());
        } catch (IllegalArgumentException e) {
            throw new MalformedJson(Causes.of(e));
        }
    }

    private static Waiting.Question showing(JsonObject body) throws MalformedJson {
        String image = PeerJson.read(body, PeerMessages.ShowRecord.class).record();
        CellRecord record = RecordImage.read(image, PeerJson.NO_BOOT)
                .orElseThrow(() -> new MalformedJson("field 'record' must be a cell record"));
        return id -> new RequestObservation.RecordShown(id, record);
    }
}
