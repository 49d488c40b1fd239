package io.quorumfence.sim.world;

import java.lang.reflect.Field;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Reaches private fields of the product, so that it needs no method that only the simulator calls. Any thread. */
public final class Fields {
    private static final Map<Class<?>, Map<String, Field>> OPENED = new ConcurrentHashMap<>();

    private Fields() {}

    public static <T> T get(Object owner, String name, Class<T> type) {
        try {
            return type.cast(field(owner.getClass(), name).get(owner));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    static void set(Object owner, String name, Object value) {
        try {
            field(owner.getClass(), name).set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Field field(Class<?> owner, String name) {
        Map<String, Field> opened = OPENED.computeIfAbsent(owner, any -> new ConcurrentHashMap<>());
        Field field = opened.get(name);
        if (field == null) {
            try {
                field = owner.getDeclaredField(name);
            } catch (NoSuchFieldException e) {
                throw new IllegalStateException(owner.getName() + " has no field " + name, e);
            }
            field.setAccessible(true);
            opened.put(name, field);
        }
        return field;
    }
}
