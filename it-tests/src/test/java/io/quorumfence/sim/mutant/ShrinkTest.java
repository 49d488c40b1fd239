package io.quorumfence.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The core holds every seed, so one is shrunk that fails a core without one of its guards. */
class ShrinkTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    @Test
    @Nightly
    void whatDoesNotMatterIsLeftOutAndTheSamePromiseBreaks() {
        List<String> told = MutantCore.shrunk(Mutants.named("storage-not-asked"), ROOT, 300);
        assertThat(told).as("a seed of 300 that fails").hasSize(4);
        assertThat(told.get(2)).isEqualTo(told.get(0)).isNotEmpty();
        assertThat(Integer.parseInt(told.get(3))).isPositive().isLessThan(Integer.parseInt(told.get(1)));
    }
}
