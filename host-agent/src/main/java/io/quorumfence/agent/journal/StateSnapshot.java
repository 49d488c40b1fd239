package io.quorumfence.agent.journal;

import static java.util.Map.entry;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.agent.fencing.core.AgentState;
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
import java.util.Iterator;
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
import java.util.function.Supplier;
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
    private static final String CORE = AgentState.class.getPackageName() + ".";
    /** What snapshots call the core's package. */
    private static final String STORED_CORE = ROOT + "agent.core.";

    /** A file must not choose among all classes. */
    private static final Pattern OF_CORE = Pattern.compile("(agent\\.core|config|model|quorum|record)\\.[\\w.$]+");

    /** Classes and fields that have another name in the snapshots of 0.6. */
    private static final Map<String, String> RENAMED = Map.ofEntries(
            entry("EndedLives", "EndedIncarnations"),
            entry("FirstSights", "FirstSeenTimes"),
            entry("Lane", "WorkerState"),
            entry("LaneScheduler", "WorkerScheduler"),
            entry("Latch", "LeaseExpiry"),
            entry("Rung", "FencingMethod"),
            entry("Rungs", "Methods"),
            entry("StandInBrief", "LeaseHandover"),
            entry("StorageLanes", "WorkerStates"),
            entry("checkedLives", "checkedIncarnations"),
            entry("lanes", "workers"),
            entry("latch", "leaseExpiry"),
            entry("latchListedEmpty", "leaseExpiryListedEmpty"),
            entry("latchQuestion", "leaseExpiryQuestion"),
            entry("latchRetryNs", "leaseExpiryRetryNs"),
            entry("latchStopDone", "leaseExpiryStopDone"),
            entry("life", "incarnation"),
            entry("sights", "views"),
            entry("triedLives", "triedIncarnations"));

    private static final Pattern NAME = Pattern.compile("\\w+");

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Stream.of(type.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
                    .toList();
        }
    };

    /** An object as it was at one moment: the values of its fields. Only its identity is compared. */
    private record Part(Class<?> type, List<@Nullable Object> values) {}

    /** A container as it was at one moment. */
    private record Items(String kind, List<@Nullable Object> values) {}

    private final IdentityHashMap<Object, Part> parts = new IdentityHashMap<>();
    private final IdentityHashMap<Object, Integer> numbers = new IdentityHashMap<>();
    private final Map<Integer, Object> objects = new HashMap<>();

    private StateSnapshot() {}

    /**
     * Copies what can change, on the thread that steps the state. Records are immutable and make up nearly all of a
     * large state, so they are only read when the result is asked for its JSON, which any thread may do.
     */
    static Supplier<JsonNode> take(AgentState state) {
        Object copy = new StateSnapshot().copy(state);
        return () -> new StateSnapshot().node(copy);
    }

    /** @throws IllegalArgumentException if it is damaged, or of another release */
    static AgentState read(JsonNode snapshot) {
        try {
            return (AgentState) requireNonNull(new StateSnapshot().value(snapshot), "it is empty");
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new IllegalArgumentException(Causes.of(e), e);
        }
    }

    private @Nullable Object copy(@Nullable Object value) {
        if (value == null || isPlain(value) || value instanceof Enum<?> || value instanceof Record) {
            return value;
        } else if (value instanceof Optional<?> optional) {
            return items("Optional", optional.stream().toList());
        } else if (value instanceof OptionalLong optional) {
            return items("OptionalLong", optional.stream().boxed().toList());
        } else if (value instanceof long[] array) {
            return items("long[]", LongStream.of(array).boxed().toList());
        } else if (value instanceof List<?> list) {
            return items("List", list);
        } else if (value instanceof Set<?> set) {
            return items(set instanceof SortedSet<?> ? "SortedSet" : "Set", set);
        } else if (value instanceof Map<?, ?> map) {
            List<Object> pairs = new ArrayList<>();
            map.forEach((key, of) -> Collections.addAll(pairs, key, of));
            return items(map instanceof SortedMap<?, ?> ? "SortedMap" : "Map", pairs);
        }
        return part(value);
    }

    private static boolean isPlain(Object value) {
        return value instanceof Number
                || value instanceof Boolean
                || value instanceof String
                || value instanceof UUID
                || value instanceof Duration;
    }

    private Items items(String kind, Collection<?> values) {
        Items items = new Items(kind, new ArrayList<>(values));
        items.values().replaceAll(this::copy);
        return items;
    }

    private Part part(Object object) {
        Part part = parts.get(object);
        if (part == null) {
            part = new Part(object.getClass(), new ArrayList<>());
            parts.put(object, part); // before its fields, which may refer back to it
            for (Field field : FIELDS.get(part.type())) {
                try {
                    part.values().add(copy(field.get(object)));
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException("the core's state cannot be read", e);
                }
            }
        }
        return part;
    }

    private JsonNode node(@Nullable Object copy) {
        if (copy == null || copy instanceof Long || copy instanceof Boolean || copy instanceof String) {
            return JSON.pojoNode(copy);
        } else if (isPlain(copy)) {
            return JSON.arrayNode().add(copy.getClass().getSimpleName()).add(copy.toString());
        } else if (copy instanceof Enum<?> constant) {
            return JSON.arrayNode().add(name(constant.getDeclaringClass())).add(constant.name());
        } else if (copy instanceof Items items) {
            ArrayNode all = JSON.arrayNode().add(items.kind());
            items.values().forEach(item -> all.add(node(item)));
            return all;
        }
        Part part = copy instanceof Part mutable ? mutable : part(copy);
        if (numbers.containsKey(part)) {
            return JSON.arrayNode().add("same").add(numbers.get(part));
        }
        ArrayNode object = JSON.arrayNode().add(name(part.type())).add(numbers.size());
        numbers.put(part, numbers.size());
        ObjectNode fields = object.addObject();
        Iterator<@Nullable Object> values = part.values().iterator();
        FIELDS.get(part.type()).forEach(field -> fields.set(field.getName(), node(values.next())));
        return object;
    }

    private static String name(Class<?> type) {
        return checked(type.getName().replace(CORE, STORED_CORE).replace(ROOT, ""));
    }

    private static String checked(String name) {
        if (!OF_CORE.matcher(name).matches()) {
            throw new IllegalArgumentException("a snapshot cannot hold a " + name);
        }
        return name;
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
                String name = NAME.matcher(checked(kind)).replaceAll(part -> renamed(part.group()));
                Class<?> type = Class.forName((ROOT + name).replace(STORED_CORE, CORE));
                yield type.isEnum() ? constant(type, text) : object(type, Integer.valueOf(text), node.path(2));
            }
        };
    }

    private static String renamed(String stored) {
        return RENAMED.getOrDefault(stored, stored);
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
        List<Field> fields = FIELDS.get(type);
        List<String> names = fields.stream().map(Field::getName).toList();
        Map<String, JsonNode> stored = new LinkedHashMap<>();
        node.forEachEntry((name, value) -> stored.put(names.contains(name) ? name : renamed(name), value));
        Map<String, Object> values = new HashMap<>();
        for (Field field : fields) {
            // A field that a later release adds is optional.
            if (field.getType() == Optional.class) {
                values.put(field.getName(), Optional.empty());
            } else if (!stored.containsKey(field.getName())) {
                throw new IllegalArgumentException(type.getSimpleName() + " has other fields in this release");
            }
        }
        // A component may refer back to its owner, so the owner exists first.
        Object blank = type.isRecord() ? null : blank(type);
        objects.put(number, blank);
        // Also those that this release lacks, because a later field may refer to an object within them.
        for (Map.Entry<String, JsonNode> field : stored.entrySet()) {
            values.put(field.getKey(), value(field.getValue()));
        }
        if (blank == null) {
            Constructor<?> canonical = type.getDeclaredConstructor(
                    fields.stream().map(Field::getType).toArray(Class<?>[]::new));
            canonical.setAccessible(true);
            Object record =
                    canonical.newInstance(names.stream().map(values::get).toArray());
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
