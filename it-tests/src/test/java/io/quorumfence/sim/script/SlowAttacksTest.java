package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The scripts with long migrations, once each. */
@Nightly
class SlowAttacksTest {
    static Stream<String> names() {
        return Attack.slow().stream().map(Attack::name);
    }

    @ParameterizedTest
    @MethodSource("names")
    void holdsAgainst(String attack) {
        assertThat(Attack.named(attack).play(0))
                .as("replay with: ./qf sim attack " + attack)
                .isEmpty();
    }
}
