package io.quorumfence.coordinator.protocol.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.cfg.EnumFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorumfence.coordinator.protocol.Audit;
import io.quorumfence.coordinator.protocol.BatchAnswer;
import io.quorumfence.coordinator.protocol.ClassList;
import io.quorumfence.coordinator.protocol.CloudStackReport;
import io.quorumfence.coordinator.protocol.Decisions;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.FenceVerdict;
import io.quorumfence.coordinator.protocol.HostDetail;
import io.quorumfence.coordinator.protocol.Hosts;
import io.quorumfence.coordinator.protocol.IncidentSummary;
import io.quorumfence.coordinator.protocol.Live;
import io.quorumfence.coordinator.protocol.Liveness;
import io.quorumfence.coordinator.protocol.MigrationProgress;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notifications;
import io.quorumfence.coordinator.protocol.Peer;
import io.quorumfence.coordinator.protocol.Problem;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Recovery;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.StartAnswer;
import io.quorumfence.coordinator.protocol.Status;
import io.quorumfence.coordinator.protocol.VmListing;
import io.quorumfence.coordinator.protocol.VmStory;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the records of the public API as JSON; {@link ApiReader} reads them. Any thread. */
public final class ApiJson {
    private static final JsonMapper MAPPER = JsonMapper.builder()

            // Only components are fields, not a record's other methods.
            .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
            // For Severity, which the agents share. The API's own enums are Words.
            .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
            .build();

    private static final TypeReference<Map<String, Object>> FIELDS = new TypeReference<>() {};

    private ApiJson() {}

    /** Inspects the types ahead of their first use. That is too slow for an event loop. */
    public static void prepare() {
        Messages.prepareGroup(Requests.class);
        Stream.of(
                        Status.class,
                        Hosts.class,
                        HostDetail.class,
                        VmListing.class,
                        VmStory.class,
                        Problem.class,
                        StartAnswer.class,
                        FenceVerdict.class,
                        BatchAnswer.class,
                        Decisions.class,
                        Event.class,
                        Audit.class,
                        IncidentSummary.class,
                        Peer.class,
                        Live.class,
                        Liveness.class,
                        MigrationProgress.class,
                        Notice.class,
                        Notifications.class,
                        Recovery.class,
                        ClassList.class,
                        CloudStackReport.class,
                        Receipts.class)
                .flatMap(type -> Stream.of(type.getNestMembers()))
                .filter(Class::isRecord)
                .forEach(MAPPER::writerFor);
    }

    /** The names of a record's JSON fields. */
    public static Set<String> fields(Class<? extends Record> type) {
        return Stream.of(type.getRecordComponents()).map(ApiWriter::name).collect(Collectors.toUnmodifiableSet());
    }

    public static String text(Object view) {
        try {
            return MAPPER.writeValueAsString(view);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    public static JsonObject object(Record view) {
        return new JsonObject(MAPPER.convertValue(view, FIELDS));
    }

    /** Vert.x's objects and arrays as maps and lists. */
    public static @Nullable Object plain(@Nullable Object value) {
        if (value instanceof JsonObject object) {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            object.forEach(field -> fields.put(field.getKey(), plain(field.getValue())));
            return fields;
        }
        return value instanceof JsonArray array
                ? array.stream().map(ApiJson::plain).toList()
                : value;
    }
}
