package io.quorumfence.agent.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FreezeCheckTest {
    @ParameterizedTest
    @CsvSource({"nfs4, N, true", "nfs4, Y, false", "nfs, N, false"})
    void warnsOfNfs4LocksThatAreNotRecovered(String type, String recovers, boolean warns, @TempDir Path root)
            throws IOException {
        Path parameters = Files.createDirectories(root.resolve("sys/module/nfs/parameters"));
        Files.writeString(parameters.resolve("recover_lost_locks"), recovers + "\n");
        Files.writeString(
                Files.createDirectory(root.resolve("proc")).resolve("mounts"), "a:/b /vms " + type + " rw 0 0\n");

        assertThat(FreezeCheck.lostLocks(root).isPresent()).isEqualTo(warns);
    }
}
