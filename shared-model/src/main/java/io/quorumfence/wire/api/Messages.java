package io.quorumfence.wire.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmPolicy;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads and writes the JSON that agents and coordinators exchange. Safe on any thread; does no I/O. */
public final class Messages {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            // A method such as isOpen() would otherwise add a field, and agents refuse a request with an unknown one.
            .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
            .annotationIntrospector(new CatalogJson())
            .addMixIn(FenceToken.class, AsItsValue.class)
            .addMixIn(HostId.class, AsItsValue.class)
            .addMixIn(StorageId.class, AsItsValue.class)
            .addMixIn(VmId.class, AsItsValue.class)
            .addMixIn(RecoveryCalls.Poll.class, WithoutNulls.class)
            .addMixIn(RecoveryCalls.Start.class, WithoutNulls.class)
            .addMixIn(RecoveryCalls.Migrate.class, WithoutNulls.class)
            .addMixIn(RecoveryCalls.Edit.class, WithoutNulls.class)
            .addMixIn(VmPolicy.class, WithoutNulls.class)
            .build();
    private static final TypeReference<Map<String, @Nullable Object>> MAP = new TypeReference<>() {};

    /** Keeps Jackson's annotations out of the id types. */
    interface AsItsValue {
        @JsonValue
        Object value();
    }

    /** An agent refuses a request with a field that it does not know, even if that is null. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    interface WithoutNulls {}

    private Messages() {}

    /** Inspects the message types ahead of their first use. That is too slow for an event loop. */
    public static void prepare() {
        List.of(
                        PeerMessages.class,
                        AgentRequests.class,
                        AgentResponses.class,
                        StatusMessage.class,
                        RecordMessage.class,
                        StatusParts.class)
                .forEach(Messages::prepareGroup);
    }

    /** The same for one class and the records in it. */
    public static void prepareGroup(Class<?> group) {
        Arrays.stream(group.getNestMembers()).filter(Class::isRecord).forEach(type -> {
            MAPPER.readerFor(type);
            MAPPER.writerFor(type);
            MessageValidator.prepare(type);
        });
    }

    /** The message as nested maps, lists, strings, numbers and booleans, in wire order. */
    public static Map<String, @Nullable Object> toMap(Record message) {
        return MAPPER.convertValue(message, MAP);
    }

    /** Parses a body that must be one JSON object. */
    public static JsonNode parse(byte[] body) throws InvalidMessage {
        try {
            JsonNode json = MAPPER.readTree(body);
            if (json.isObject()) {
                return json;
            }
        } catch (IOException e) {
            throw new InvalidMessage("the body is not a JSON object");
        }
        throw new InvalidMessage(body.length == 0 ? "the body is empty" : "the body is not a JSON object");
    }

    /** The same for a large one, which is never in memory as text. */
    public static JsonNode parse(InputStream body) throws InvalidMessage, IOException {
        JsonNode json = MAPPER.readTree(body);
        if (!json.isObject()) {
            throw new InvalidMessage("the body is not a JSON object");
        }
        return json;
    }

    /** The tree of a JSON object that is held as nested maps and lists. */
    public static JsonNode tree(Map<String, ?> json) {
        return MAPPER.valueToTree(json);
    }

    /** Reads a request. Outside a catalog's rows an unknown field is refused, so that a misspelt one is noticed. */
    public static <T extends Record> T readRequest(JsonNode json, Class<T> type) throws InvalidMessage {
        MessageValidator.REQUEST.validate(json, type);
        return bind(json, type);
    }

    /**
     * Reads a response. An unknown field is ignored, because agents are upgraded before their coordinators. A catalog's
     * rows keep it.
     */
    public static <T extends Record> T readResponse(JsonNode json, Class<T> type) throws InvalidMessage {
        MessageValidator.RESPONSE.validate(json, type);
        return bind(json, type);
    }

    private static <T> T bind(JsonNode json, Class<T> type) throws InvalidMessage {
        try {
            return MAPPER.treeToValue(json, type);
        } catch (JsonProcessingException e) {
            if (e.getCause() instanceof IllegalArgumentException refused) {
                throw new InvalidMessage(String.valueOf(refused.getMessage())); // from the record's constructor
            }
            String what = e instanceof JsonMappingException at && !at.getPath().isEmpty()
                    ? "field '" + at.getPath().get(0).getFieldName() + "'"
                    : "the body";
            boolean isTooLarge = e.getCause() instanceof InputCoercionException;
            throw new InvalidMessage(what + (isTooLarge ? " is out of range" : " cannot be read"));
        }
    }
}
