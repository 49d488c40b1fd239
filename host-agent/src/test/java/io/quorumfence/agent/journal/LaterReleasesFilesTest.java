package io.quorumfence.agent.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.admin.cli.record.RecordCommand;
import io.quorumfence.testkit.Released;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Opens what agents of 0.2 and later had stored after a failover. */
class LaterReleasesFilesTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"6c12e481", "9a985148", "fe2305f0", "3d5ff5e7", "77855833"})
    void everyLineOfTheJournalIsUnderstood(String release) throws IOException {
        Released.unpack(release + ".zip", directory);
        List<JournalLine> lines = new ArrayList<>();

        JournalReader.read(directory.resolve("journal"), lines::add, () -> {});

        assertThat(JournalCheck.verify(directory.resolve("journal")).bad()).isEmpty();
        assertThat(lines.get(1).start().orElseThrow().config().host()).hasToString("h2");
        assertThat(lines)
                .filteredOn(line -> line.kind().equals(Line.EVENT))
                .isNotEmpty()
                .allMatch(line -> line.event().isPresent());
        assertThat(lines)
                .filteredOn(line -> line.kind().equals(Line.OBSERVATION))
                .isNotEmpty()
                .allMatch(line -> line.observation().isPresent());
    }

    @ParameterizedTest
    @ValueSource(strings = {"6c12e481", "9a985148", "fe2305f0", "3d5ff5e7", "77855833"})
    void everyBlockOfTheStorageVerifies(String release) throws IOException {
        System.setProperty(
                "qf.native", Path.of("target/native").toAbsolutePath().toString());
        Released.unpack(release + ".zip", directory);
        Path key = Files.setPosixFilePermissions(
                directory.resolve("mac.key"), PosixFilePermissions.fromString("rw-------"));
        StringWriter out = new StringWriter();

        int exit = new CommandLine(new RecordCommand())
                .setOut(new PrintWriter(out))
                .execute(
                        "verify",
                        "--json",
                        "--key-file=" + key,
                        directory.resolve("s1.cell").toString());

        assertThat(exit).as(out.toString()).isZero();
        assertThat(new JsonObject(out.toString()).getJsonArray("findings")).isEmpty();
    }
}
