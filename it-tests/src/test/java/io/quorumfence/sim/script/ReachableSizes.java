package io.quorumfence.sim.script;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Counts, for each field that an object reaches, the elements of its collections and the length of its builders. */
final class ReachableSizes {
    private record Held(String field, Object value) {}

    private final Map<String, Long> sizes = new TreeMap<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Held> open = new ArrayDeque<>();

    private ReachableSizes() {}

    static Map<String, Long> of(Object root) {
        ReachableSizes walk = new ReachableSizes();
        walk.add("root", root);
        while (!walk.open.isEmpty()) {
            Held next = walk.open.pop();
            walk.visit(next.field, next.value);
        }
        return walk.sizes;
    }

    static Object read(Object of, Field field) {
        try {
            field.setAccessible(true);
            return Optional.ofNullable(field.get(of)).orElse("");
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private void add(String field, @Nullable Object value) {
        if (value != null) {
            sizes.merge(field, value instanceof StringBuilder text ? (long) text.length() : 1L, Long::sum);
            if (!(value instanceof String || value instanceof Number || value instanceof Enum) && seen.add(value)) {
                open.push(new Held(field, value));
            }
        }
    }

    private void visit(String field, Object value) {
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, item) -> {
                add(field, key);
                add(field, item);
            });
        } else if (value instanceof Collection<?> items) {
            items.forEach(item -> add(field, item));
        } else if (value instanceof Optional<?> maybe) {
            add(field, maybe.orElse(null));
        } else if (value instanceof AtomicReference<?> reference) {
            add(field, reference.get());
        } else if (value.getClass().isArray()) {
            for (int i = 0; i < Array.getLength(value); i++) {
                add(field, Array.get(value, i));
            }
        }
        for (Class<?> type = value.getClass();
                type.getName().startsWith("io.quorumfence.");
                type = type.getSuperclass()) {
            for (Field inner : type.getDeclaredFields()) {
                if (!Modifier.isStatic(inner.getModifiers()) && !inner.getType().isPrimitive()) {
                    add(type.getSimpleName() + "." + inner.getName(), read(value, inner));
                }
            }
        }
    }
}
