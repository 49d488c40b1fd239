package io.quorumfence.law;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.core.AgentCore;
import io.quorumfence.agent.core.AgentState;
import io.quorumfence.agent.core.BootFacts;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.sim.campaign.Run;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimTap;
import io.quorumfence.step.Step;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What the class files cannot show of the components' state, checked on the states of simulated agents. */
class CoreStateLawTest {
    private static final int SEEDS = 12;

    /** A field that a copy forgets, or shares, shows up as a difference from the state that is stepped in place. */
    @Test
    void aStepOnACopyLeavesTheOldStateAloneAndForgetsNothing() {
        Map<SimHost, AgentState> copies = new HashMap<>();
        simulate(new SimTap() {
            @Override
            public void started(SimHost host, BootFacts facts) {
                copies.put(host, new AgentState(host.config, facts));
            }

            @Override
            public void stepped(SimHost host, Observation observation, long nowNs, Step<AgentState> inPlace) {
                AgentState old = Objects.requireNonNull(copies.get(host));
                boolean compared = !inPlace.events().isEmpty();
                String before = compared ? new StateGraph(old).text() : "";
                Step<AgentState> onCopy = new AgentCore().step(old, observation, nowNs);
                assertThat(onCopy.events()).isEqualTo(inPlace.events());
                AgentState next = onCopy.next();
                copies.put(host, next);
                if (compared) {
                    assertThat(new StateGraph(old).text()).isEqualTo(before);
                    assertThat(new StateGraph(next).text()).isEqualTo(new StateGraph(inPlace.next()).text());
                }
            }
        });
        assertThat(copies).isNotEmpty();
    }

    @Test
    void noGetterHandsOutACollectionThatChangesTheState() {
        Set<String> called = new TreeSet<>();
        Set<String> leaking = new TreeSet<>();
        simulate((host, observation, nowNs, step) -> {
            if (step.events().isEmpty()) {
                return;
            }
            for (Object part : new StateGraph(step.next()).parts()) {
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
        assertThat(called).contains("StorageLanes.all", "FailureDetector.suspects", "VmInventory.traits");
    }

    /** A method named {@code take…} passes ownership to its caller. */
    private static boolean isCollectionGetter(Method method) {
        Class<?> type = method.getReturnType();
        return Modifier.isPublic(method.getModifiers())
                && method.getDeclaringClass().getPackageName().startsWith("io.quorumfence.agent.core")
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
