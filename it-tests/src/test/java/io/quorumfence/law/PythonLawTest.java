package io.quorumfence.law;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.lab.ground.Command;
import io.quorumfence.testkit.Extended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

@Extended
class PythonLawTest {
    /** It predates the checks. */
    private static final String EXEMPT = "it-tests/src/main/lab/rbd-follow.py";

    private static final List<Path> FILES = SourceTree.files(".py").stream()
            .filter(file -> !file.endsWith(EXEMPT))
            .toList();

    @Test
    void flake8FindsNothing() {
        assertPasses(FILES, "/usr/bin/flake8", "--max-line-length=120", "--jobs=1");
    }

    @Test
    void mypyFindsNothingInTheSource() {
        List<Path> source = FILES.stream()
                .filter(file -> !SourceTree.name(file).contains("/src/test/"))
                .toList();
        assertPasses(source, "/usr/bin/mypy", "--strict", "--cache-dir=/dev/null");
    }

    private static void assertPasses(List<Path> files, String... checker) {
        assumeTrue(Files.isExecutable(Path.of(checker[0])), "skipped: " + checker[0] + " is not installed");
        assertThat(files).anyMatch(file -> file.endsWith("quorumfence.py"));

        Command.Output said = Command.of(List.of(checker), files.toArray())
                .within(Duration.ofMinutes(3))
                .run();

        assertThat(said.code()).as("%s%s", said.out(), said.err()).isZero();
    }
}
