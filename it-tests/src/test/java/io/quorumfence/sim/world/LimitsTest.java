package io.quorumfence.sim.world;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The oracle excuses only what the manual tells operators, and only on the simulated world's own facts. */
class LimitsTest {
    private static final Path SOURCES = Path.of("src/main/java/io/quorumfence/sim");

    @Test
    void eachExcuseIsACompleteRowOfTheManualAndEachRowAnExcuse() throws IOException {
        List<List<String>> rows = Files.readAllLines(Path.of("../docs/internals/excuses.md")).stream()
                .filter(line -> line.startsWith("| `"))
                .map(line -> Arrays.stream(line.substring(1).split("\\|"))
                        .map(String::strip)
                        .toList())
                .toList();

        assertThat(rows).allSatisfy(row -> assertThat(row).hasSize(3).doesNotContain(""));
        assertThat(rows).allSatisfy(row -> assertThat(row.get(2)).contains("](../reference/limits.md#"));
        assertThat(rows.stream().map(row -> row.get(0)).distinct())
                .containsExactlyInAnyOrderElementsOf(Arrays.stream(Limit.values())
                        .map(limit -> "`" + limit.code() + "`")
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "campaign/Rest",
                "world/Oracle",
                "world/Obstacles",
                "world/StopWatch",
                "world/Reach",
                "world/RecordWatch",
                "world/OperatorWatch",
                "world/PowerWatch",
                "world/StormWatch",
                "world/EndWatch",
                "world/DefinitionWatch",
                "world/RecoveryObstacles",
                "world/VmHistory",
                "world/Sightings"
            })
    void aCheckAsksNoProductionCore(String check) throws IOException {
        assertThat(Files.readString(SOURCES.resolve(check + ".java")))
                .doesNotContain("io.quorumfence.agent", "io.quorumfence.coordinator", "agent.state()")
                .doesNotContain("TakeoverTime", "EndedIncarnations", "LeaseHandover");
    }
}
