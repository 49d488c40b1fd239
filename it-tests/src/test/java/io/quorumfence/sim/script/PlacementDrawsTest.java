package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Extended;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** More drawn cells than {@link AttacksTest} plays. {@code -Dqf.sim.rolls} sets their number. */
@Extended
@Execution(ExecutionMode.CONCURRENT)
class PlacementDrawsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "drawn-failover",
                "drawn-drain",
                "drawn-balance",
                "drawn-balance-loses-a-host",
                "group-move-loses-a-host",
                "group-drain-loses-a-host"
            })
    void holdsInEveryRoll(String script) {
        assertThat(IntStream.rangeClosed(1, Integer.getInteger("qf.sim.rolls", 12))
                        .boxed()
                        .flatMap(roll -> Stream.of(Attack.named(script).play(roll))
                                .filter(broken -> !broken.isEmpty())
                                .map(broken -> "./qf sim attack " + script + " --roll " + roll + ": " + broken)))
                .isEmpty();
    }
}
