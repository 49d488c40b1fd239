package io.quorumfence.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Random schedules alone find faults that keep VMs down or stop them needlessly. */
@Nightly
class RandomSchedulesTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    @ParameterizedTest
    @CsvSource({
        "beats-starve-the-record, I7",
        "storm-blocks-self-fenced, I7",
        "confirmation-needs-the-silent, I7",
        "fences-within-the-lease, STOP",
        "reboot-is-no-loss, I7"
    })
    void findWhatAMutantBreaks(String name, String violation) {
        assertThat(MutantCore.judge(Mutants.named(name).bySeeds(2_000), ROOT).broken())
                .startsWith(violation + " seed");
    }
}
