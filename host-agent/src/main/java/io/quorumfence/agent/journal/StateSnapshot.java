package io.quorumfence.agent.journal;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.agent.core.AgentState;
import io.quorumfence.cause.Causes;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the core's state into JSON and back, field by field. A long, a flag, a text and null stand for themselves; any
 * other value is an array that begins with its kind. An object of ours is {@code [class, number, fields]} the first
 * time, and {@code ["same", number]} after that. A release reads a snapshot that has each field of its classes.
 */
final class StateSnapshot {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final String ROOT = "io.quorumfence.";
    /** A file must not choose among all classes. */
    private static final Pattern OF_CORE = Pattern.compile("(agent\\.core|config|model|quorum|record)\\.[\\w.$]+");

    private final IdentityHashMap<Object, Integer> numbers = new IdentityHashMap<>();
    private final Map<Integer, Object> objects = new HashMap<>();

    private StateSnapshot() {}

    static JsonNode write(AgentState state) {
        try {
            return new StateSnapshot().node(state);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the core's state cannot be read", e);
        }
    }

    /** @throws IllegalArgumentException if it is damaged, or of another release */
    static AgentState read(JsonNode snapshot) {
        try {
            return (AgentState) requireNonNull(new StateSnapshot().value(snapshot), "it is empty");
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new IllegalArgumentException(Causes.of(e), e);
        }
    }

    private JsonNode node(@Nullable Object value) throws ReflectiveOperationException {
        if (value == null || value instanceof Long || value instanceof Boolean || value instanceof String) {
            return JSON.pojoNode(value);
        } else if (value instanceof Integer
                || value instanceof Double
                || value instanceof UUID
                || value instanceof Duration) {
            return nodes(value.getClass().getSimpleName(), List.of(value.toString()));
        } else if (value instanceof Optional<?> optional) {
            return nodes("Optional", optional.stream().toList());
        } else if (value instanceof OptionalLong optional) {
            return nodes("OptionalLong", optional.stream().boxed().toList());
        } else if (value instanceof long[] array) {
            return nodes("long[]", LongStream.of(array).boxed().toList());
        } else if (value instanceof List<?> list) {
            return nodes("List", list);
        } else if (value instanceof Set<?> set) {
            return nodes(set instanceof SortedSet<?> ? "SortedSet" : "Set", set);
        } else if (value instanceof Map<?, ?> map) {
            List<Object> pairs = new ArrayList<>();
            map.forEach((key, of) -> Collections.addAll(pairs, key, of));
            return nodes(map instanceof SortedMap<?, ?> ? "SortedMap" : "Map", pairs);
        } else if (value instanceof Enum<?> constant) {
            return nodes(name(constant.getDeclaringClass()), List.of(constant.name()));
        } else if (numbers.containsKey(value)) {
            return JSON.arrayNode().add("same").add(numbers.get(value));
        }
        ArrayNode object = JSON.arrayNode().add(name(value.getClass())).add(numbers.size());
        numbers.put(value, numbers.size());
        ObjectNode fields = object.addObject();
        for (Field field : fields(value.getClass())) {
            fields.set(field.getName(), node(field.get(value)));
        }
        return object;
    }

    private JsonNode nodes(String kind, Collection<?> values) throws ReflectiveOperationException {
        ArrayNode all = JSON.arrayNode().add(kind);
        for (Object value : values) {
            all.add(node(value));
        }
        return all;
    }

    private static String name(Class<?> type) {
        return checked(type.getName().replace(ROOT, ""));
    }

    private static String checked(String name) {
        if (!OF_CORE.matcher(name).matches()) {
            throw new IllegalArgumentException("a snapshot cannot hold a " + name);
        }
        return name;
    }

    private static List<Field> fields(Class<?> type) {
        return Stream.of(type.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
                .toList();
    }

    private @Nullable Object value(JsonNode node) throws ReflectiveOperationException {
        if (!node.isArray()) {
            return node.isIntegralNumber()
                    ? Long.valueOf(node.longValue())
                    : Line.Json.MAPPER.convertValue(node, Object.class);
        }
        String kind = node.path(0).asText();
        String text = node.path(1).asText();
        return switch (kind) {
            case "Integer" -> Integer.valueOf(text);
            case "Double" -> Double.valueOf(text);
            case "UUID" -> UUID.fromString(text);
            case "Duration" -> Duration.parse(text);
            case "Optional" -> values(node).stream().findFirst();
            case "OptionalLong" ->
                values(node).stream().mapToLong(Long.class::cast).findFirst();
            case "long[]" -> values(node).stream().mapToLong(Long.class::cast).toArray();
            case "List" -> values(node);
            case "Set" -> new LinkedHashSet<>(values(node));
            case "SortedSet" -> new TreeSet<>(values(node));
            case "Map" -> filled(new LinkedHashMap<>(), values(node));
            case "SortedMap" -> filled(new TreeMap<>(), values(node));
            case "same" -> requireNonNull(objects.get(Integer.valueOf(text)), "it has no object " + text);
            default -> {
                Class<?> type = Class.forName(ROOT + checked(kind));
                yield type.isEnum() ? constant(type, text) : object(type, Integer.valueOf(text), node.path(2));
            }
        };
    }

    private List<Object> values(JsonNode node) throws ReflectiveOperationException {
        List<Object> values = new ArrayList<>();
        for (int i = 1; i < node.size(); i++) {
            values.add(value(node.get(i)));
        }
        return values;
    }

    private static Map<Object, Object> filled(Map<Object, Object> map, List<Object> pairs) {
        for (int i = 0; i < pairs.size(); i += 2) {
            map.put(pairs.get(i), pairs.get(i + 1));
        }
        return map;
    }

    private static Object constant(Class<?> type, String name) throws ReflectiveOperationException {
        Field constant = type.getDeclaredField(name);
        constant.setAccessible(true);
        return constant.get(null);
    }

    private Object object(Class<?> type, Integer number, JsonNode node) throws ReflectiveOperationException {
        List<Field> fields = fields(type);
        if (!fields.stream().map(Field::getName).allMatch(node::has)) {
            throw new IllegalArgumentException(type.getSimpleName() + " has other fields in this release");
        }
        // A component may refer back to its owner, so the owner exists first.
        Object blank = type.isRecord() ? null : blank(type);
        objects.put(number, blank);
        Map<String, Object> values = new HashMap<>();
        // Also those that this release lacks, because a later field may refer to an object within them.
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            values.put(field.getKey(), value(field.getValue()));
        }
        if (blank == null) {
            RecordShape shape = RecordShape.of(type);
            Object record = shape.make(shape.components().stream()
                    .map(one -> values.get(one.getName()))
                    .toArray());
            objects.put(number, record);
            return record;
        }
        for (Field field : fields) {
            field.set(blank, values.get(field.getName()));
        }
        return blank;
    }

    /** An object on which no constructor has run. The JDK exports this for libraries that serialize. */
    private static Object blank(Class<?> type) throws ReflectiveOperationException {
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        Object constructor = factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                .invoke(factory.getMethod("getReflectionFactory").invoke(null), type, Object.class.getConstructor());
        return ((Constructor<?>) constructor).newInstance();
    }
}
