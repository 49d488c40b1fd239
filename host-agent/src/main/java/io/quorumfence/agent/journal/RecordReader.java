package io.quorumfence.agent.journal;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads back what {@link RecordWriter} wrote. Fields that this version does not know are passed over; a field that is
 * missing is an {@link IllegalArgumentException} unless it is optional or a flag.
 */
final class RecordReader {
    private static final Map<Class<?>, Map<String, Class<?>>> MEMBERS = new ConcurrentHashMap<>();

    /** The large values of earlier lines, by their number ({@link Repeats}). */
    private final NavigableMap<Long, Object> repeated = new TreeMap<>();

    /** Reads a line that may refer to those which this object has read before. */
    <T> T next(JsonNode node, Class<T> type) {
        return type.cast(read(node, (Type) type));
    }

    private Object earlier(JsonNode number) {
        Object value = repeated.get(number.asLong());
        if (value == null) {
            throw new UnknownName("value " + number + " stands in a line that was not read");
        }
        return value;
    }

    private Object kept(JsonNode node, Object value) {
        if (node.has(Repeats.AS)) {
            long number = node.get(Repeats.AS).asLong();
            repeated.put(number, value);
            // Numbers begin anew with each process.
            repeated.tailMap(number, false).clear();
            repeated.headMap(number - 2 * Repeats.REACH).clear();
        }
        return value;
    }

    private Object read(JsonNode node, Type type) {
        Class<?> raw = RecordWriter.rawClass(type);
        if (raw == Optional.class) {
            return node.isNull() || node.isMissingNode()
                    ? Optional.empty()
                    : Optional.of(read(node, RecordWriter.argument(type, 0)));
        }
        if (raw == boolean.class && node.isMissingNode()) {
            return false; // a flag that the writing version did not have
        }
        if (node.isMissingNode() || node.isNull()) {
            throw new IllegalArgumentException("no value for a " + raw.getSimpleName());
        }
        if (node.has(Repeats.SAME) && raw != Map.class) {
            return earlier(node.get(Repeats.SAME));
        }
        if (raw == List.class) {
            return kept(node, items(node, type));
        }
        if (raw == Set.class) {
            return new LinkedHashSet<>(items(node, type));
        }
        if (raw == Map.class) {
            return map(node, type);
        }
        if (raw.isRecord()) {
            return kept(node, record(node, raw, type));
        }
        if (raw.isInterface()) {
            return member(node, raw);
        }
        return plain(node, raw);
    }

    private List<Object> items(JsonNode node, Type type) {
        List<Object> items = new ArrayList<>();
        List<?> base = node.has(Repeats.OF) && earlier(node.get(Repeats.OF)) instanceof List<?> list ? list : List.of();
        for (JsonNode item : node.has(Repeats.ITEMS) ? node.get(Repeats.ITEMS) : node) {
            if (node.has(Repeats.OF) && item.isArray()) {
                long from = number(item.path(0));
                long length = number(item.path(1));
                if (from < 0 || length < 0 || length > base.size() - from) {
                    throw new IllegalArgumentException("run " + item + " of a list of " + base.size());
                }
                items.addAll(base.subList((int) from, (int) (from + length)));
            } else {
                items.add(read(item, RecordWriter.argument(type, 0)));
            }
        }
        return items;
    }

    private Map<Object, Object> map(JsonNode node, Type type) {
        Map<Object, Object> map = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> entry : node.properties()) {
            Class<?> key = RecordWriter.rawClass(RecordWriter.argument(type, 0));
            map.put(ofText(entry.getKey(), key), read(entry.getValue(), RecordWriter.argument(type, 1)));
        }
        return map;
    }

    private Object record(JsonNode node, Class<?> raw, Type type) {
        RecordShape shape = RecordShape.of(raw);
        if (shape.isId() && !node.isObject()) {
            return ofText(node.asText(), raw);
        }
        List<Object> values = new ArrayList<>();
        for (RecordComponent component : shape.components()) {
            try {
                values.add(
                        read(node.path(component.getName()), RecordShape.resolved(component.getGenericType(), type)));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        raw.getSimpleName() + "." + component.getName() + ": " + e.getMessage(), e);
            }
        }
        return shape.make(values.toArray());
    }

    private Object member(JsonNode node, Class<?> raw) {
        String name = node.path(RecordWriter.TYPE).asText();
        Class<?> member = MEMBERS.computeIfAbsent(raw, RecordReader::membersOf).get(name);
        if (member == null) {
            throw new UnknownName("no " + raw.getSimpleName() + " is called '" + name + "'");
        }
        return record(node, member, member);
    }

    /** The records of a sealed interface, its sealed sub-interfaces included, by their simple names. */
    private static Map<String, Class<?>> membersOf(Class<?> sealed) {
        Map<String, Class<?>> members = new HashMap<>();
        if (!sealed.isSealed()) {
            throw new IllegalArgumentException("the journal cannot hold a " + sealed + ", which is not sealed");
        }
        for (Class<?> permitted : sealed.getPermittedSubclasses()) {
            Map<String, Class<?>> below =
                    permitted.isRecord() ? Map.of(permitted.getSimpleName(), permitted) : membersOf(permitted);
            below.forEach((name, type) -> {
                if (members.put(name, type) != null) {
                    throw new IllegalStateException("two types of " + sealed + " are called " + name);
                }
            });
        }
        return members;
    }

    private static Object plain(JsonNode node, Class<?> raw) {
        if (raw == long.class || raw == Long.class) {
            return number(node);
        }
        if (raw == int.class || raw == Integer.class) {
            return Math.toIntExact(number(node));
        }
        if (raw == boolean.class || raw == Boolean.class) {
            if (!node.isBoolean()) {
                throw new IllegalArgumentException("'" + node + "' is neither true nor false");
            }
            return node.booleanValue();
        }
        if (raw == double.class || raw == Double.class) {
            return node.doubleValue();
        }
        if (raw == byte[].class) {
            try {
                return node.binaryValue();
            } catch (IOException e) {
                throw new IllegalArgumentException("not base64", e);
            }
        }
        return ofText(node.asText(), raw);
    }

    private static long number(JsonNode node) {
        if (!node.isIntegralNumber() || !node.canConvertToLong()) {
            throw new IllegalArgumentException("'" + node + "' is no whole number");
        }
        return node.longValue();
    }

    private static Object ofText(String text, Class<?> type) {
        if (type == String.class) {
            return text;
        }
        if (type == long.class || type == Long.class) {
            return Long.parseLong(text);
        }
        if (type == int.class || type == Integer.class) {
            return Integer.parseInt(text);
        }
        if (type == UUID.class) {
            return UUID.fromString(text);
        }
        if (type == Duration.class) {
            return Duration.parse(text);
        }
        if (type.isEnum()) {
            for (Object constant : type.getEnumConstants()) {
                if (((Enum<?>) constant).name().equals(text)) {
                    return constant;
                }
            }
            throw new IllegalArgumentException("no " + type.getSimpleName() + " is called '" + text + "'");
        }
        if (type.isRecord() && RecordShape.of(type).isId()) {
            RecordShape shape = RecordShape.of(type);
            return shape.make(ofText(text, shape.components().get(0).getType()));
        }
        throw new IllegalArgumentException("the journal cannot hold a " + type.getName());
    }

    /** A type that this version does not have, or a value of a line that it has not read. */
    static final class UnknownName extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        UnknownName(String message) {
            super(message);
        }
    }
}
