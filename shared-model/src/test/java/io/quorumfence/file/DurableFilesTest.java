package io.quorumfence.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
    @TempDir
    Path directory;

    @Test
    void replacesContentsAndModeAndLeavesNothingElse() throws IOException {
        Path file = directory.resolve("state");
        DurableFiles.replace(file, "a longer old text", DurableFiles.READABLE);
        DurableFiles.replace(file, "new");

        assertThat(file).hasContent("new");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(directory.toFile().list()).containsExactly("state");
    }

    @Test
    void doesNotWriteThroughALinkAtTheTemporaryName() throws IOException {
        Path other = Files.writeString(directory.resolve("other"), "kept");
        Files.createSymbolicLink(directory.resolve("state.new"), other);

        DurableFiles.replace(directory.resolve("state"), "new");

        assertThat(other).hasContent("kept");
        assertThat(directory.resolve("state")).hasContent("new");
    }

    @Test
    void keepsTheOldContentsIfTheNewOnesCannotBeWritten() throws IOException {
        Path file = Files.writeString(directory.resolve("state"), "old");
        Files.createDirectories(directory.resolve("state.new/in-the-way"));

        assertThatIOException().isThrownBy(() -> DurableFiles.replace(file, "new"));

        assertThat(file).hasContent("old");
    }
}
