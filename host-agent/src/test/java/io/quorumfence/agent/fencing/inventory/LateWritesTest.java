package io.quorumfence.agent.fencing.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.VmId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LateWritesTest {
    private static final VmId VM = VmId.of("0a1b2c3d-0000-4000-8000-00000000000a");
    private static final ProcessScan EMPTY = new ProcessScan(List.of(), true, false, "");

    @TempDir
    Path notes;

    @Test
    void aVmWithANoteIsThereAsOneThatHangsInItsExit() throws IOException {
        Files.createFile(notes.resolve(VM + ".4711.100"));
        Files.createFile(notes.resolve("other"));
        assertThat(new LateWrites(notes).with(EMPTY))
                .isEqualTo(new ProcessScan(List.of(new QemuProcess(VM, 4711, 100, "", false, true)), true, false, ""));
    }

    @Test
    void aVmWhoseProcessLivesIsThereOnce() throws IOException {
        Files.createFile(notes.resolve(VM + ".4711.100"));
        ProcessScan scan =
                new ProcessScan(List.of(new QemuProcess(VM, 4711, 100, "web1", false, false)), true, false, "");
        assertThat(new LateWrites(notes).with(scan)).isEqualTo(scan);
    }

    @Test
    void noNotesSayNothingAndUnreadableOnesAreADoubt() throws IOException {
        assertThat(new LateWrites(notes.resolve("none")).with(EMPTY)).isEqualTo(EMPTY);
        Path file = Files.createFile(notes.resolve("file"));
        assertThat(new LateWrites(file).with(EMPTY).complete()).isFalse();
    }
}
