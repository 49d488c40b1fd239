package io.quorumfence.lab.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.testkit.Extended;
import io.quorumfence.testkit.Nightly;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs src/test/python/test_zstack.py with the kvmagents on each Python that ZStack uses. */
class ZStackPluginTest {
    private static final Path MODULE = Checkout.find().home().resolve("it-tests");
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @Test
    @Extended
    void worksOnPython3() {
        assertPassesOn("python3");
    }

    @Test
    @Nightly
    void worksOnPython27() {
        Path python = MODULE.resolve("target/python27/bin/python2.7");
        if (Files.notExists(python)) {
            assumeTrue(
                    Command.of("sh", "-c", "command -v micromamba").run().code() == 0,
                    "skipped: the nightly run on Python 2.7 needs micromamba");
            Command.of("micromamba", "create", "-y", "-p", MODULE.resolve("target/python27"))
                    .with("-c", "conda-forge", "python=2.7")
                    .within(LIMIT)
                    .check("cannot install Python 2.7");
        }
        assertPassesOn(python.toString());
    }

    private static void assertPassesOn(String python) {
        Command.Output said = Command.of("env", "PYTHONPATH=" + MODULE.resolve("src/main/lab/zstack"))
                .with("AGENT_PYTHON=" + python, "python3", "-B", "-m", "unittest", "discover")
                .with("-s", MODULE.resolve("src/test/python"), "-p", "test_zstack.py")
                .within(LIMIT)
                .run();

        assertThat(said.err()).containsPattern("Ran [1-9]\\d* tests").endsWith("\nOK\n");
    }
}
