package io.quorumfence.agent.libvirt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** libvirt gives a migration as the reason of each of these pauses. */
class LibvirtFilesTest {
    private static final String BOOTED = "2027-01-04 15:35:55.412+0000: starting up libvirt version: 9.0.0\n-S \\\n";
    private static final String LOADED = BOOTED + "-incoming defer \\\n";
    private static final String SENT = "2027-01-04 15:36:02.971+0000: initiating migration\n";

    @TempDir
    private Path root;

    private boolean isRestored(String job, String log) throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve("run/libvirt/qemu")).resolve("db.xml"),
                "<domstatus state='paused' reason='migration' pid='7'>" + job + "</domstatus>");
        Files.writeString(
                Files.createDirectories(root.resolve("var/log/libvirt/qemu")).resolve("db.log"), log);
        return LibvirtFiles.isRestoredPaused(root, "db");
    }

    @Test
    void aVmThatWasRestoredPausedIsInNoMigration() throws IOException {
        assertThat(isRestored("", BOOTED + SENT + LOADED)).isTrue();
        assertThat(isRestored("<job type='modify' async='none'/>", LOADED)).isTrue();
    }

    @Test
    void aLongCommandLineDoesNotHideTheStart() throws IOException {
        String disks = "-blockdev '{\"driver\":\"host_device\",\"filename\":\"/dev/drbd1000\"}' \\\n".repeat(1000);

        assertThat(isRestored("", BOOTED + disks + "-incoming defer \\\n")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"migration in", "start"})
    void aVmThatIsStillLoadingIsNotRestored(String job) throws IOException {
        assertThat(isRestored("<job type='none' async='" + job + "'/>", LOADED)).isFalse();
    }

    /** libvirt drops the job if its client dies in the switch-over. The destination may run the guest. */
    @ParameterizedTest
    @ValueSource(strings = {BOOTED, BOOTED + SENT, LOADED + SENT, "\n-incoming defer \\\n"})
    void aMigrationsSourceThatWasLeftPausedIsNotRestored(String log) throws IOException {
        assertThat(isRestored("", log)).isFalse();
    }
}
