package io.quorumfence.agent.recovery.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.quorumfence.model.VmId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
}
