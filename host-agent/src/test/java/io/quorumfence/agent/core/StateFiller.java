package io.quorumfence.agent.core;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives every assignable field of a state a new value, and every container another element. The result is no state
 * that an agent could reach, and is good only for being copied.
 */
final class StateFiller {
    private final int round;
    private final Set<Object> filled = Collections.newSetFromMap(new IdentityHashMap<>());

    /** What the state refers to from its start. The constructors of later parts get these. */
    private final List<Object> components = new ArrayList<>();

    private int count = 1_000;

    /** @param round rounds 0 and 1 give each boolean and enum two values; later ones make neighbours differ */
    StateFiller(int round) {
        this.round = round;
    }

    /** A part is an object of the product that is not a plain value. */
    static boolean isPart(Class<?> type) {
        return type.getName().startsWith("io.quorumfence.")
                && !type.isRecord()
                && !type.isInterface()
                && !Enum.class.isAssignableFrom(type);
    }

    static boolean isMutableContainer(Object value) {
        return value.getClass().isArray()
                || ((value instanceof Map || value instanceof Collection) && value instanceof Cloneable);
    }

    static boolean isFinal(Field field) {
        return Modifier.isFinal(field.getModifiers());
    }

    static List<Field> fields(Class<?> type) {
        List<Field> fields = Stream.of(type.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .toList();
        fields.forEach(field -> field.setAccessible(true));
        return fields;
    }

    Set<Class<?>> filledTypes() {
        return filled.stream().map(Object::getClass).collect(Collectors.toSet());
    }

    void fill(AgentState state) throws ReflectiveOperationException {
        collect(state);
        fillPart(state);
    }

    private void collect(Object part) throws ReflectiveOperationException {
        components.add(part);
        for (Field field : fields(part.getClass())) {
            Object value = field.get(part);
            if (value != null && isPart(value.getClass()) && !components.contains(value)) {
                collect(value);
            }
        }
    }

    private Object fillPart(Object part) throws ReflectiveOperationException {
        if (!filled.add(part)) {
            return part;
        }
        for (Field field : fields(part.getClass())) {
            Object value = field.get(part);
            if (value != null && isPart(value.getClass())) {
                fillPart(value);
            } else if (value instanceof List<?> list
                    && !list.isEmpty()
                    && isPart(list.get(0).getClass())) {
                for (Object element : list) {
                    fillPart(element);
                }
            } else if (value != null && isMutableContainer(value)) {
                fillContainer(value, field.getGenericType());
            } else if (!isFinal(field)) {
                field.set(part, sample(field.getGenericType()));
            }
        }
        return part;
    }

    @SuppressWarnings("unchecked")
    private void fillContainer(Object container, Type type) throws ReflectiveOperationException {
        if (container instanceof Map) {
            ((Map<Object, Object>) container).put(sampleArgument(type, 0), sampleArgument(type, 1));
        } else if (container instanceof Collection) {
            ((Collection<Object>) container).add(sampleArgument(type, 0));
        } else {
            for (int i = 0; i < Array.getLength(container); i++) {
                Array.set(container, i, sample(container.getClass().getComponentType()));
            }
        }
    }

    private Object sampleArgument(Type type, int index) throws ReflectiveOperationException {
        return sample(((ParameterizedType) type).getActualTypeArguments()[index]);
    }

    private Object sample(Type generic) throws ReflectiveOperationException {
        Class<?> type = (Class<?>) (generic instanceof ParameterizedType full ? full.getRawType() : generic);
        count++;
        int choice = round < 2 ? round : count >> (round - 2);
        if (type.isEnum()) {
            return type.getEnumConstants()[choice % type.getEnumConstants().length];
        } else if (type.isSealed()) {
            return sample(type.getPermittedSubclasses()[choice % type.getPermittedSubclasses().length]);
        } else if (type.isRecord()) {
            return sampleRecord(type);
        } else if (type.isInterface() && !type.getPackageName().equals("java.util")) {
            return sampleOfInterface(type);
        } else if (isPart(type)) {
            return fillPart(newPart(type));
        }
        return switch (type.getSimpleName()) {
            case "boolean", "Boolean" -> choice % 2 == 0;
            case "int", "Integer" -> count;
            case "long", "Long" -> (long) count;
            case "double" -> (double) count;
            case "String" -> "x" + count;
            case "UUID" -> new UUID(0, count);
            case "Duration" -> Duration.ofSeconds(count);
            case "OptionalLong" -> OptionalLong.of(count);
            case "Optional" -> Optional.of(sampleArgument(generic, 0));
            case "List" -> List.of(sampleArgument(generic, 0));
            case "Set" -> Set.of(sampleArgument(generic, 0));
            case "Map" -> Map.of(sampleArgument(generic, 0), sampleArgument(generic, 1));
            default -> throw new AssertionError("StateFiller needs a sample of " + generic);
        };
    }

    /** Equal only to itself. */
    private static Object sampleOfInterface(Class<?> type) {
        return Proxy.newProxyInstance(
                StateFiller.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> method.getName().equals("equals") ? proxy == arguments[0] : (Object) 0);
    }

    private Object newPart(Class<?> type) throws ReflectiveOperationException {
        Constructor<?> constructor = Stream.of(type.getDeclaredConstructors())
                .filter(one -> !List.of(one.getParameterTypes()).contains(type))
                .max(Comparator.comparingInt(Constructor::getParameterCount))
                .orElseThrow();
        return construct(constructor);
    }

    /** A record that refuses the samples is created without its constructor, with empty components. */
    private Object sampleRecord(Class<?> type) throws ReflectiveOperationException {
        try {
            return construct(type.getDeclaredConstructor(Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new)));
        } catch (InvocationTargetException refused) {
            Field unsafe = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
            unsafe.setAccessible(true);
            return unsafe.getType().getMethod("allocateInstance", Class.class).invoke(unsafe.get(null), type);
        }
    }

    private Object construct(Constructor<?> constructor) throws ReflectiveOperationException {
        List<Object> arguments = new ArrayList<>();
        for (var parameter : constructor.getParameters()) {
            Optional<Object> component =
                    components.stream().filter(parameter.getType()::isInstance).findFirst();
            arguments.add(component.isPresent() ? component.get() : sample(parameter.getParameterizedType()));
        }
        constructor.setAccessible(true);
        return constructor.newInstance(arguments.toArray());
    }
}
