package io.quorumfence.agent.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.agent.fencing.core.AgentCore;
import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.CoreFixture;
import io.quorumfence.model.observation.LocalObservation;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The simulator's ReplayTest replays snapshots. This finds a field that only a rare incident fills. */
class StateSnapshotTest {
    private final Set<Class<?>> found = new HashSet<>();

    @Test
    void theCoresStateHasOnlyTypesThatASnapshotCanHold() {
        visit(AgentState.class);

        assertThat(found).hasSizeGreaterThan(200);
        assertThat(found.stream().filter(type -> !isOurs(type)).map(Class::getSimpleName))
                .isSubsetOf(("boolean int long double Boolean Integer Long Double String UUID Duration long[] Optional "
                                + "OptionalLong List Set Map ToIntFunction") // the last one is an enum
                        .split(" "));
    }

    /** A snapshot copies only the other objects at once, and reads the records later. */
    @Test
    void noRecordHoldsAnObjectThatCanChange() {
        visit(AgentState.class);
        List<Class<?>> records = found.stream().filter(Class::isRecord).toList();
        found.clear();
        records.forEach(this::visit);

        assertThat(found.stream().filter(type -> isOurs(type) || type.isArray()))
                .allMatch(type -> type.isRecord() || type.isEnum() || type.isInterface());
    }

    @Test
    void laterStepsDoNotShowInASnapshot() {
        AgentState state = CoreFixture.state();
        String before = StateSnapshot.take(state).get().toString();
        Supplier<JsonNode> snapshot = StateSnapshot.take(state);

        AgentCore.step(state, new LocalObservation.Ticked(), Long.MAX_VALUE / 8);

        assertThat(StateSnapshot.take(state).get().toString()).isNotEqualTo(before);
        assertThat(snapshot.get()).hasToString(before);
    }

    private static boolean isOurs(Class<?> type) {
        return type.getName().startsWith("io.quorumfence.");
    }

    private void visit(Type type) {
        if (type instanceof ParameterizedType generic) {
            visit(generic.getRawType());
            Stream.of(generic.getActualTypeArguments()).forEach(this::visit);
        } else if (type instanceof Class<?> raw && found.add(raw) && isOurs(raw) && !raw.isEnum()) {
            Stream.ofNullable(raw.getPermittedSubclasses()).flatMap(Stream::of).forEach(this::visit);
            Stream.of(raw.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()))
                    .forEach(field -> visit(field.getGenericType()));
        }
    }
}
