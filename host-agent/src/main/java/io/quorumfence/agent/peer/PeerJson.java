package io.quorumfence.agent.peer;

import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.RecordImage;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.PeerMessages;
import io.vertx.core.json.JsonObject;
import java.util.UUID;

/** The paths and the JSON of the questions between agents, used by both ends. Pure; any thread. */
public final class PeerJson {
    /** Of the calls between agents; another one is refused, not guessed at. */
    public static final long VERSION = 1;

    public static final String OPINION_PATH = "/v1/peer/opinion";
    /** A query parameter of that path. */
    public static final String WITH_DEVICE = "device";

    public static final String PROMISE_PATH = "/v1/peer/promise";

    public static final String SHELL_PATH = "/v1/peer/shell";
    public static final String STORAGE_PATH = "/v1/peer/storage";
    public static final String RECORD_PATH = "/v1/storages/record";
    /** A record that is shown is written for no particular boot. */
    public static final UUID NO_BOOT = new UUID(0, 0);

    private PeerJson() {}

    /** The version the other side speaks. */
    public static long version(JsonObject json) throws MalformedJson {
        return read(JsonObject.of("v", json.getValue("v")), PeerMessages.Versioned.class)
                .v();
    }

    public static PeerMessages.ShowRecord shown(CellRecord record) {
        return new PeerMessages.ShowRecord(VERSION, RecordImage.write(record, NO_BOOT));
    }

    public static JsonObject write(Record message) {
        return new JsonObject(Messages.toMap(message));
    }

    /** Reads the body of any call, and refuses fields that it does not know. */
    public static <T extends Record> T read(JsonObject body, Class<T> type) throws MalformedJson {
        try {
            return Messages.readRequest(Messages.parse(body.toBuffer().getBytes()), type);
        } catch (InvalidMessage e) {
            throw new MalformedJson(String.valueOf(e.getMessage()));
        }
    }
}
