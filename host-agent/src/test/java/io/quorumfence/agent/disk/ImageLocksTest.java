package io.quorumfence.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The lines are shortened from those of Linux 6.1 and 7.2. */
class ImageLocksTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nfs4 | OFDLCK ADVISORY  READ -1 00:16:14 100 101  | ,lease_time=20,lease_expired=0 | 20
            nfs4 | OFDLCK ADVISORY  READ -1 00:16:14 100 101  | ''                             | 90
            nfs4 | OFDLCK ADVISORY  READ -1 00:16:14 100 100  | ,lease_time=20                 |
            nfs4 | OFDLCK ADVISORY  READ -1 62:00:14 100 101  | ,lease_time=20                 |
            nfs4 | POSIX  ADVISORY  READ 85 00:16:14 100 101  | ,lease_time=20                 | 20
            nfs4 | FLOCK  ADVISORY  WRITE 208 00:16:6 0 EOF   | ,lease_time=20                 |
            nfs  | OFDLCK ADVISORY  READ -1 00:16:14 100 101  | ''                             |
            """)
    void takesTheLeaseOfTheMountsOnWhichQemuWrites(
            String type, String lock, String lease, @Nullable Long seconds, @TempDir Path proc) throws IOException {
        Path self = Files.createDirectory(proc.resolve("self"));
        Files.writeString(proc.resolve("locks"), "1: " + lock + "\n");
        Files.writeString(self.resolve("mountinfo"), """
                28 20 0:22 / /my\\040vms rw,relatime - %s 10.0.1.1:/ rw
                29 20 0:23 / /quorum rw,relatime - nfs4 10.0.2.1:/ rw
                """.formatted(type));
        Files.writeString(self.resolve("mountstats"), """
                device 10.0.1.1:/ mounted on /my\\040vms with fstype %s statvers=1.1
                \tage:\t4
                \tnfsv4:\tacl=0x3,sessions,pnfs=not configured%s
                device 10.0.2.1:/ mounted on /quorum with fstype nfs4 statvers=1.1
                \tnfsv4:\tlease_time=300
                """.formatted(type, lease));
        assertThat(ImageLocks.read(proc).map(Duration::toSeconds)).isEqualTo(Optional.ofNullable(seconds));
    }
}
