package io.quorumfence.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code ./qf test} prints about a scenario that has failed. */
class ScenarioSummaryTest {
    @TempDir
    Path directory;

    @Test
    void showsTheWarningsAndRecoveryStatesInTheOrderOfTime() throws IOException {
        Path run = directory.resolve("a run");
        Files.writeString(Files.createDirectories(run.resolve("h1/log")).resolve("agent.log"), """
                2027-01-02T06:37:08.650Z INFO  [libvirt] LibvirtLink - libvirt qemu:///system connected
                2027-01-02T06:37:16.121Z WARN  [recovery] VmMigrator - could not migrate VM v1 to h2
                """);
        Files.writeString(run.resolve("coordinator1.log"), """
                2027-01-02T06:37:13.442Z INFO  [loop-1] RecoveryLoop - recovery vm=5f00 name=v1 state=migrating
                2027-01-02T06:37:16.964Z INFO  [loop-1] RecoveryLoop - recovery vm=5f00 name=v1 state=blocked
                """);

        assertThat(summary(run))
                .noneMatch(line -> line.endsWith("connected"))
                .containsSequence(
                        "  06:37:13.442Z coordinator1: name=v1 state=migrating",
                        "  06:37:16.121Z h1: could not migrate VM v1 to h2",
                        "  06:37:16.964Z coordinator1: name=v1 state=blocked");
    }

    @Test
    void namesTheFailureAndGoesOnIfTheRunLeftNoLogs() {
        assertThat(summary(directory.resolve("missing")))
                .anyMatch(line -> line.contains("{\"I2\":\"violated\"}") && line.contains("v1 is blocked"))
                .last()
                .asString()
                .startsWith("[INFO] Tests run:");
    }

    private List<String> summary(Path run) {
        var checkout =
                new StandInCheckout(directory, Path.of("").toAbsolutePath().resolveSibling("qf"));
        checkout.set("RESULT", """
                {"passed":false,"invariants":{"I1":"ok","I2":"violated"},"failures":["v1 is blocked"],\
                "repetition":1,"report":"%s"}""".formatted(run));
        checkout.tool("java", "echo \"$RESULT\"; exit 1");
        return checkout.qf("test").out();
    }
}
