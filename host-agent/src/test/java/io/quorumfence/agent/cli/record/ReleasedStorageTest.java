package io.quorumfence.agent.cli.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Released;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ReleasedStorageTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void unpack() throws IOException {
        System.setProperty(
                "qf.native", Path.of("target/native").toAbsolutePath().toString());
        Released.unpack("storages.zip", directory);
        Files.setPosixFilePermissions(directory.resolve("mac.key"), PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void everyBlockOfAReleasedCellVerifies() {
        assertThat(run("verify").getJsonArray("findings")).isEmpty();
    }

    @Test
    void theRecordAndTheHeartbeatsOfAReleasedCellAreRead() {
        JsonObject shown = run("show");

        assertThat(shown.getInteger("version")).isEqualTo(8);
        assertThat(shown.getJsonArray("claims").getJsonObject(0).getMap())
                .containsEntry("suspect", "h1")
                .containsEntry("stage", "PROVEN");
        assertThat(shown.getJsonArray("permits").getJsonObject(0).getMap())
                .containsEntry("requestId", "after-power-loss")
                .containsEntry("stage", "REDEEMED");
        assertThat(shown.getJsonArray("storages"))
                .extracting(storage -> ((JsonObject) storage).getInteger("beats"))
                .containsExactly(3, 3, 3);
    }

    private JsonObject run(String command) {
        StringWriter out = new StringWriter();
        int exit = new CommandLine(new RecordCommand())
                .setOut(new PrintWriter(out))
                .execute(command, "--json", "--key-file=" + directory.resolve("mac.key"), directory.toString());
        assertThat(exit).as(out.toString()).isZero();
        return new JsonObject(out.toString());
    }
}
