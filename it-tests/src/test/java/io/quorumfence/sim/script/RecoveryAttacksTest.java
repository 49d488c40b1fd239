package io.quorumfence.sim.script;

import io.quorumfence.testkit.Extended;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The scripts of automatic recovery. The nightly tier plays as many rolls as in {@link AttacksTest}. */
@Extended
@Execution(ExecutionMode.CONCURRENT)
class RecoveryAttacksTest {
    static Stream<Arguments> scripts() {
        return Attack.ofRecovery()
                .flatMap(List::stream)
                .map(attack -> Arguments.arguments(attack.name(), attack.what()));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("scripts")
    void holdsAgainst(String attack, String what) {
        AttacksTest.holds(attack);
    }
}
