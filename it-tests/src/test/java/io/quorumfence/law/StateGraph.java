package io.quorumfence.law;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Every mutable object of the agent's core that is reachable from a state, and all their values as text. */
final class StateGraph {
    private final IdentityHashMap<Object, Integer> numbers = new IdentityHashMap<>();
    private final String text;

    StateGraph(Object root) {
        text = describe(root);
    }

    String text() {
        return text;
    }

    Set<Object> parts() {
        return numbers.keySet();
    }

    private String describe(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .sorted(Comparator.comparing(entry -> entry.getKey().toString()))
                    .map(entry -> entry.getKey() + "=" + describe(entry.getValue()))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        if (value instanceof Collection<?> elements) {
            List<String> texts = elements.stream().map(this::describe).toList();
            return (value instanceof Set ? texts.stream().sorted().toList() : texts).toString();
        }
        if (value instanceof long[] longs) {
            return Arrays.toString(longs);
        }
        if (value == null || value instanceof Record || value instanceof Enum) {
            return String.valueOf(value);
        }
        if (value.getClass().getPackageName().startsWith("io.quorumfence.agent.core")) {
            return describePart(value);
        }
        // The register has its own tests.
        return value.getClass().getPackageName().startsWith("java.") ? value.toString() : "";
    }

    private String describePart(Object part) {
        Integer number = numbers.putIfAbsent(part, numbers.size());
        if (number != null) {
            return "#" + number;
        }
        StringBuilder fields = new StringBuilder(part.getClass().getSimpleName());
        for (Field field : part.getClass().getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) && !isFixed(field)) {
                fields.append('\n').append(field.getName()).append(": ").append(describe(read(field, part)));
            }
        }
        return fields.toString();
    }

    /** Most components refer to these large records, which never change. */
    private static boolean isFixed(Field field) {
        return Set.of("CellConfig", "Timing", "StartupFacts")
                .contains(field.getType().getSimpleName());
    }

    private static @Nullable Object read(Field field, Object part) {
        try {
            field.setAccessible(true);
            return field.get(part);
        } catch (IllegalAccessException e) {
            throw new LinkageError(field.toString(), e);
        }
    }
}
