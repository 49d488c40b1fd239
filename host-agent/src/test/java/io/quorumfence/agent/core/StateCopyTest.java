package io.quorumfence.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The agent copies its state before each step, so it forgets any field that a copy method leaves out. */
class StateCopyTest {
    private final IdentityHashMap<Object, Object> twins = new IdentityHashMap<>();
    private final Set<String> faults = new TreeSet<>();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void theCopyHasEveryFieldAndSharesNothingMutable(int round) throws ReflectiveOperationException {
        AgentState state = new AgentState(EarlyWarningTest.config(), EarlyWarningTest.facts());
        StateFiller filler = new StateFiller(round);
        filler.fill(state);

        compare("AgentState", state, state.copy());

        assertThat(faults).isSubsetOf("Peers.positions is shared with the copy"); // only its constructor writes it
        assertThat(twins.keySet()).allMatch(part -> filler.filledTypes().contains(part.getClass()));
        assertThat(twins.keySet().stream().map(part -> part.getClass().getSimpleName()))
                .as("the parts that exist only during an incident")
                .contains("Declaration", "PowerMethod", "LocalPermit", "PeerSshRequest");
    }

    private void compare(String field, @Nullable Object original, @Nullable Object copy)
            throws ReflectiveOperationException {
        if (original == null || copy == null) {
            check(original == copy, field + " is not copied");
        } else if (StateFiller.isPart(original.getClass())) {
            comparePart(field, original, copy);
        } else if (elements(original).isPresent()) {
            check(original != copy || !StateFiller.isMutableContainer(original), field + " is shared with the copy");
            List<?> these = elements(original).orElseThrow();
            List<?> those = elements(copy).orElseThrow();
            check(these.size() == those.size(), field + " is not copied");
            for (int i = 0; i < Math.min(these.size(), those.size()); i++) {
                compare(field, these.get(i), those.get(i));
            }
        } else {
            check(Objects.equals(original, copy), field + " is not copied");
        }
    }

    private void comparePart(String name, Object original, Object copy) throws ReflectiveOperationException {
        Object twin = twins.putIfAbsent(original, copy);
        if (twin != null) {
            check(twin == copy, name + " refers to another object than the rest of the copy");
            return;
        }
        for (Field field : StateFiller.fields(original.getClass())) {
            check(original != copy || StateFiller.isFinal(field), name + " is shared with the copy");
            compare(original.getClass().getSimpleName() + "." + field.getName(), field.get(original), field.get(copy));
        }
    }

    /** Empty for anything but a container. A map gives its keys and then its values. */
    private static Optional<List<?>> elements(Object value) {
        if (value instanceof Map<?, ?> map) {
            List<Object> all = new ArrayList<>(elements(map.keySet()).orElseThrow());
            List.copyOf(all).forEach(key -> all.add(map.get(key)));
            return Optional.of(all);
        }
        if (value instanceof Set<?> set) {
            return Optional.of(set.stream()
                    .sorted(Comparator.comparingInt(Object::hashCode))
                    .toList());
        }
        if (value instanceof Collection<?> collection) {
            return Optional.of(new ArrayList<>(collection));
        }
        if (value instanceof Optional<?> optional) {
            return Optional.of(optional.stream().toList());
        }
        return value.getClass().isArray()
                ? Optional.of(IntStream.range(0, Array.getLength(value))
                        .mapToObj(i -> Array.get(value, i))
                        .toList())
                : Optional.empty();
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            faults.add(otherwise);
        }
    }
}
