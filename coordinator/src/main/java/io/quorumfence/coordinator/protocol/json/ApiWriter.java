package io.quorumfence.coordinator.protocol.json;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.RecordComponent;

/** Writes the body of a call. Like {@link ApiReader}, it spares a {@code qf} command Jackson's binding. Any thread. */
public final class ApiWriter {
    private ApiWriter() {}

    /** @param request has only JSON's own values, also in its lists and maps. Null fields are left out */
    public static JsonObject body(Record request) {
        JsonObject json = new JsonObject();
        try {
            for (RecordComponent part : request.getClass().getRecordComponents()) {
                Object value = part.getAccessor().invoke(request);
                if (value != null) {
                    json.put(name(part), value);
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        return json;
    }

    static String name(RecordComponent part) {
        JsonProperty renamed = part.getAccessor().getAnnotation(JsonProperty.class);
        return renamed == null ? part.getName() : renamed.value();
    }
}
