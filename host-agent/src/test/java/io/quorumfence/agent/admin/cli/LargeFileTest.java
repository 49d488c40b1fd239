package io.quorumfence.agent.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.app.AgentMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A disk image that is given where a command reads a file. */
class LargeFileTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "config explain --config FILE",
                "doctor --config FILE",
                "doctor FILE",
                "cell apply FILE",
                "cell init FILE",
                "record show FILE --key-file FILE",
                "replay FILE"
            })
    void itIsRefusedInOneLine(String command) throws IOException {
        String image = diskImage().toString();
        StringWriter said = new StringWriter();
        int exit = AgentMain.commandLine()
                .setOut(new PrintWriter(said))
                .setErr(new PrintWriter(said))
                .execute(Stream.of(command.split(" ", -1))
                        .map(word -> word.replace("FILE", image))
                        .toArray(String[]::new));

        assertThat(exit).isNotZero();
        assertThat(said.toString())
                .containsOnlyOnce(image)
                .containsPattern("(larger|longer) than .*MiB")
                .doesNotContain("\tat ");
    }

    private Path diskImage() throws IOException {
        Path image = directory.resolve("disk.img");
        try (RandomAccessFile sparse = new RandomAccessFile(image.toFile(), "rw")) {
            sparse.setLength(3L << 30);
        }
        return image;
    }
}
