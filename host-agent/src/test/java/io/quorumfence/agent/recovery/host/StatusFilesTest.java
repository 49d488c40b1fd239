package io.quorumfence.agent.recovery.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.ChangedVm;
import io.quorumfence.model.recovery.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatusFilesTest {

    @Test
    void followsAVmUntilItsFileIsOld(@TempDir Path directory) throws IOException {
        StatusFiles files = new StatusFiles(new HostId("h1"), directory);
        Path status = directory.resolve("db.xml");
        Files.writeString(directory.resolve("torn.xml"), "<domstatus");

        for (String image : List.of("/a", "/b")) {
            Path next = Files.writeString(directory.resolve("db.xml.new"), """
                    <domstatus><domain><name>db</name><uuid>fd000000-0000-4000-8000-000000000001</uuid><devices>
                      <disk type='file' device='disk'><source file='%s'/><target dev='vda'/></disk>
                    </devices></domain></domstatus>""".formatted(image));
            Files.move(next, status, StandardCopyOption.ATOMIC_MOVE);

            assertThat(files.recentlyChanged())
                    .flatMap(ChangedVm::images)
                    .containsExactly(Part.of(Part.PATH + image, Part.Use.DISK));
        }

        Files.setLastModifiedTime(status, FileTime.from(Instant.now().minusSeconds(60)));
        assertThat(files.recentlyChanged()).isEmpty();
    }
}
