package io.quorumfence.agent.natives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.testkit.Extended;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short seeded run of the libFuzzer program, which begins with every stored input. {@code ./qf fuzz} runs longer. */
@Extended
class FuzzTest {
    private static final String SOURCES = "src/test/fuzz";

    @Test
    void noInputBreaksAParser(@TempDir Path corpus) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/clang")), "skipped: clang is not installed");
        run("make", "-s", "-C", SOURCES);

        String output = run(
                "target/fuzz/qf-fuzz",
                "-seed=1",
                "-runs=10000",
                "-verbosity=0",
                "-artifact_prefix=target/fuzz/",
                corpus.toString(),
                SOURCES + "/inputs");

        assertThat(output).contains("parser fence-request: ").doesNotContain(": 0 inputs");
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s", output).isZero();
        return output;
    }
}
