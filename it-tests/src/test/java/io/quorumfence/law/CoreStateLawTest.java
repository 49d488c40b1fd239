package io.quorumfence.law;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.fencing.core.StatusReport;
import io.quorumfence.agent.fencing.core.Verdicts;
import io.quorumfence.model.command.Command;
import io.quorumfence.sim.campaign.Run;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimTap;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** What the class files cannot show of the components' state, checked on the states of simulated agents. */
class CoreStateLawTest {
    private static final int SEEDS = 12;

    /** Other threads read all of this while the core takes its next steps. */
    @Test
    void nothingThatLeavesTheCoreChangesAfterwards() {
        IdentityHashMap<Object, String> texts = new IdentityHashMap<>();
        Set<String> changed = new TreeSet<>();
        Set<Class<?>> kinds = new HashSet<>();
        Runnable compare = () -> {
            texts.forEach((value, text) -> {
                if (!value.toString().equals(text)) {
                    changed.add(text + " became " + value);
                }
            });
            texts.clear();
        };
        simulate((host, observation, nowNs, step) -> {
            AgentState state = Objects.requireNonNull(host.agent.state());
            // At every step, because an agent whose view cannot be built ends.
            List<Object> left = new ArrayList<>(List.of(CoreView.of(state), Verdicts.of(state, nowNs)));
            if (step.events().isEmpty()) {
                left.clear();
            } else {
                left.add(StatusReport.message(state, null, UnaryOperator.identity(), null, nowNs));
                left.addAll(step.events());
            }
            for (Command command : step.commands()) {
                if (kinds.add(command.getClass()) || !step.events().isEmpty()) {
                    left.add(command);
                }
            }
            left.forEach(value -> texts.put(value, value.toString()));
            if (texts.size() > 2_000) {
                compare.run();
            }
        });
        compare.run();
        assertThat(changed).isEmpty();
        assertThat(kinds).hasSizeGreaterThan(20);
    }

    /** A snapshot for the journal reads the records later, on another thread. */
    @Test
    void noRecordInTheStateChanges() {
        IdentityHashMap<Record, String> texts = new IdentityHashMap<>();
        simulate((host, observation, nowNs, step) -> {
            if (!step.events().isEmpty()) {
                new StateGraph(Objects.requireNonNull(host.agent.state()))
                        .records()
                        .forEach(record -> texts.computeIfAbsent(record, Record::toString));
            }
        });
        assertThat(texts).isNotEmpty();
        texts.forEach((record, text) -> assertThat(record.toString()).isEqualTo(text));
    }

    @Test
    void noGetterHandsOutACollectionThatChangesTheState() {
        Set<String> called = new TreeSet<>();
        Set<String> leaking = new TreeSet<>();
        simulate((host, observation, nowNs, step) -> {
            if (step.events().isEmpty()) {
                return;
            }
            for (Object part : new StateGraph(Objects.requireNonNull(host.agent.state())).parts()) {
                for (Method method : part.getClass().getDeclaredMethods()) {
                    if (isCollectionGetter(method)) {
                        String name = part.getClass().getSimpleName() + "." + method.getName();
                        called.add(name);
                        if (isShared(part, method)) {
                            leaking.add(name);
                        }
                    }
                }
            }
        });
        assertThat(leaking).isEmpty();
        assertThat(called).contains("WorkerStates.all", "FailureDetector.suspects", "VmInventory.traits");
    }

    /** A method named {@code take…} passes ownership to its caller. */
    private static boolean isCollectionGetter(Method method) {
        Class<?> type = method.getReturnType();
        return Modifier.isPublic(method.getModifiers())
                && method.getDeclaringClass().getPackageName().startsWith("io.quorumfence.agent.fencing.core")
                && method.getParameterCount() == 0
                && !method.getName().startsWith("take")
                && (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type));
    }

    /** Whether every caller gets the same collection, and could change it. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isShared(Object part, Method getter) {
        try {
            Object result = getter.invoke(part);
            if (result != getter.invoke(part)) {
                return false;
            }
            if (result instanceof Map<?, ?> map) {
                map.putAll(Map.of()); // the keys of an immutable map refuse only a removal that finds something
                return !map.isEmpty();
            }
            Collection<?> elements = (Collection<?>) result;
            elements.removeIf(element -> false);
            return !elements.isEmpty();
        } catch (UnsupportedOperationException e) {
            return false;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(getter.toString(), e);
        }
    }

    private static void simulate(SimTap tap) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Run run = new Run(Schedule.of(seed, Schedule.Wish.NONE), false);
            run.cell.tap = tap;
            assertThat(run.go().violations()).isEmpty();
        }
    }
}
