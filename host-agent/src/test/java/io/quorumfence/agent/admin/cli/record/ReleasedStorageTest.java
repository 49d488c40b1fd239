package io.quorumfence.agent.admin.cli.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Released;
import io.quorumfence.wire.Layout;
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

    @Test
    void aCellOfReleasedAgentsIsNotMigrated() throws IOException {
        Path config = Files.writeString(directory.resolve("agent.yaml"), """
                cell: loop-98dfd
                host: h1
                run: @/run
                watchdog: {kind: none}
                libvirt: {driver: process, accept: loopback-demo}
                planes: [management]
                members:
                  - {host: h1, addresses: {management: 127.0.0.1}}
                  - {host: h2, addresses: {management: 127.0.0.2}}
                  - {host: h3, addresses: {management: 127.0.0.3}}
                storages: [{id: s1, path: @/s1.cell}, {id: s2, path: @/s2.cell}, {id: s3, path: @/s3.cell}]
                security:
                  macKeyFile: @/mac.key
                  tls: {ca: @/ca.pem, certificate: @/host.pem, key: @/host.key}
                """.replace("@", directory.toString()));
        StringWriter err = new StringWriter();
        int exit = new CommandLine(new RecordCommand())
                .setErr(new PrintWriter(err))
                .execute("migrate", "--config=" + config);

        assertThat(err.toString()).startsWith("qf record migrate: hosts [h1, h2, h3] last ran an agent that cannot");
        assertThat(exit).isEqualTo(RecordCommand.FINDINGS);
        assertThat(directory.resolve("s1.cell")).hasSize(Layout.standard().size());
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
