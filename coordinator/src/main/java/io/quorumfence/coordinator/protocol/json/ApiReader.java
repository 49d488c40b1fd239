package io.quorumfence.coordinator.protocol.json;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.quorumfence.coordinator.protocol.Outcome;
import io.quorumfence.coordinator.protocol.Problem;
import io.quorumfence.coordinator.protocol.StartAnswer;
import io.quorumfence.coordinator.protocol.Word;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Fills the API's records from parsed JSON. Jackson's binding would do the same, but loading it nearly doubles the run
 * time of a {@code qf} command. Any thread.
 */
public final class ApiReader {
    private ApiReader() {}

    /**
     * Ignores the fields that this release does not know. A missing field is null, zero or false.
     *
     * @throws IllegalArgumentException if a field has another type, or an enum constant is unknown
     */
    public static <T extends Record> T read(JsonObject json, Class<T> type) {
        try {
            return type.cast(record(json, type));
        } catch (ClassCastException | ReflectiveOperationException e) {
            throw new IllegalArgumentException("the JSON does not fit " + type.getSimpleName(), e);
        }
    }

    private static Object record(JsonObject json, Class<?> type) throws ReflectiveOperationException {
        RecordComponent[] parts = type.getRecordComponents();
        Class<?>[] types = new Class<?>[parts.length];
        @Nullable Object[] values = new Object[parts.length];
        for (int i = 0; i < parts.length; i++) {
            types[i] = parts[i].getType();
            values[i] = parts[i].getAccessor().isAnnotationPresent(JsonUnwrapped.class)
                    ? record(json, types[i])
                    : value(json.getValue(ApiWriter.name(parts[i])), parts[i].getGenericType());
        }
        return type.getDeclaredConstructor(types).newInstance(values);
    }

    private static @Nullable Object value(@Nullable Object json, Type type) throws ReflectiveOperationException {
        if (json == null) {
            boolean isPrimitive = type instanceof Class<?> plain && plain.isPrimitive();
            return isPrimitive ? value(type == boolean.class ? (Object) false : (Object) 0, type) : null;
        }
        if (type instanceof ParameterizedType generic) {
            return collection(json, generic);
        }
        Class<?> plain = (Class<?>) type;
        if (plain == Outcome.class) {
            JsonObject outcome = (JsonObject) json;
            return record(outcome, outcome.containsKey("verdict") ? StartAnswer.class : Problem.class);
        }
        if (plain.isRecord()) {
            return record((JsonObject) json, plain);
        }
        if (plain.isEnum()) {
            for (Object constant : plain.getEnumConstants()) {
                if (Word.of(((Enum<?>) constant).name()).equals(json)) {
                    return constant;
                }
            }
            throw new IllegalArgumentException("unknown value " + json);
        }
        if (plain == long.class || plain == Long.class) {
            return ((Number) json).longValue();
        }
        if (plain == int.class || plain == Integer.class) {
            return ((Number) json).intValue();
        }
        return plain.isPrimitive() ? Boolean.class.cast(json) : plain.cast(json);
    }

    private static Object collection(Object json, ParameterizedType type) throws ReflectiveOperationException {
        if (type.getRawType() == List.class) {
            List<@Nullable Object> items = new ArrayList<>();
            for (Object item : (JsonArray) json) {
                items.add(value(item, type.getActualTypeArguments()[0]));
            }
            return items;
        }
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (Map.Entry<String, Object> field : (JsonObject) json) {
            fields.put(field.getKey(), value(field.getValue(), type.getActualTypeArguments()[1]));
        }
        return fields;
    }
}
