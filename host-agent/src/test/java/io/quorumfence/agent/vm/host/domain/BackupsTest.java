package io.quorumfence.agent.vm.host.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupsTest {
    private static final VmId VM = VmId.of("5f000000-0000-4000-8000-0000000000aa");

    @Test
    void usesTheSpareDirectoryAndFailsWithoutOne(@TempDir Path directory) throws IOException {
        Path unusable = Files.createFile(directory.resolve("file"));
        Path kept = new Backups(unusable, directory.resolve("spare")).keep(VM, "<domain/>", Definition.Extras.NONE);
        assertThat(kept.resolve("definition.xml")).hasContent("<domain/>");
        assertThatIOException()
                .isThrownBy(() -> new Backups(unusable, unusable).keep(VM, "<domain/>", Definition.Extras.NONE));
    }

    @Test
    void theOldestBackupsGoButNotOneThatWasRenamed(@TempDir Path root) throws IOException {
        VmId vm = new VmId(new UUID(0, 1));
        Path renamed = Files.createDirectory(root.resolve("keep-" + vm + "-2001-01-01T000000Z"));
        Path oldest = Files.createDirectory(root.resolve(new UUID(-1, 0) + "-2002-01-01T000000Z"));
        Files.writeString(oldest.resolve("definition.xml"), "<domain/>");
        for (int i = 1; i < Backups.KEPT; i++) {
            Files.createDirectory(root.resolve(new UUID(1, i) + "-2003-01-01T000000.001Z"));
        }

        Path newest = new Backups(root, root).keep(vm, "<domain/>", Definition.Extras.NONE);

        assertThat(oldest).doesNotExist();
        assertThat(List.of(renamed, newest)).allMatch(Files::exists);
        assertThat(root.toFile().list()).hasSize(Backups.KEPT + 1);
    }
}
