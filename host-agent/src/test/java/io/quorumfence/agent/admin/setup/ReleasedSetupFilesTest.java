package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Released;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleasedSetupFilesTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void unpack() throws IOException {
        Released.unpack("77855833.zip", directory);
    }

    @Test
    void theCopyOfTheCellFileThat060KeptOpensWhole() throws IOException {
        AppliedFile copy = AppliedFile.parse(Files.readString(directory.resolve("cell.json")));

        assertThat(copy.shown()).startsWith("# Revision 2-b482944c").endsWith("agent: {rho: 9}\n");
        assertThat(copy.history())
                .extracting(AppliedFile.Revision::replaced)
                .containsExactly(List.of(), List.of("43c49aab"));
        assertThat(copy.recoveryDefaults()).hasSize(3).containsEntry("returnVms", "maintenance");
        assertThat(copy.switchesOn()).isTrue();
        assertThat(StoredCellFile.of(copy).file().hosts()).hasSize(3);
    }

    @Test
    void theArchiveThat060WroteOpensWhole() throws IOException {
        CellArchive archive = CellArchive.read(directory.resolve("backup.gz"), any -> CellKeys.NONE);
        List<byte[]> keys =
                archive.firmwareKeys().stream().map(Base64.getDecoder()::decode).toList();

        assertThat(archive.applied().revision()).isEqualTo("2-b482944c");
        assertThat(archive.tokens()).isEqualTo(Files.readString(directory.resolve("tokens")));
        assertThat(archive.vms().names().values()).containsOnly("v1", "stopped", "deaf");
        assertThat(archive.vms().policies()).hasSize(3);
        assertThat(String.join("", archive.vms().files(Set.of(), keys).values()))
                .contains("<name>v1</name>", "<name>stopped</name>", "<name>deaf</name>", "\"hosts\":[\"h1\",\"h2\"]");
    }
}
