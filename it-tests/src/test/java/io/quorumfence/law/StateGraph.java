package io.quorumfence.law;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Every mutable object of the agent's core that is reachable from a state, and the records that these hold. */
final class StateGraph {
    private final Set<Object> parts = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Record> records = Collections.newSetFromMap(new IdentityHashMap<>());

    StateGraph(Object root) {
        visit(root);
    }

    Set<Object> parts() {
        return parts;
    }

    Set<Record> records() {
        return records;
    }

    private void visit(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            visit(map.keySet());
            visit(map.values());
        } else if (value instanceof Collection<?> elements) {
            elements.forEach(this::visit);
        } else if (value instanceof Optional<?> optional) {
            optional.ifPresent(this::visit);
        } else if (value instanceof Record record) {
            records.add(record);
        } else if (value != null && isPart(value) && parts.add(value)) {
            for (Field field : value.getClass().getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    visit(read(field, value));
                }
            }
        }
    }

    private static boolean isPart(Object value) {
        return !(value instanceof Enum) && value.getClass().getName().startsWith("io.quorumfence.");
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
