package io.quorumfence.agent.vm.host.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.host.port.ActiveQemu;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({
        "running, migration canceled, none, RUNS",
        "running, booted, migration out, RUNS",
        "paused, user, none, PAUSED",
        "paused, saving, snapshot, PAUSED",
        "paused, user, migration out, SWITCHES",
        "paused, migration, none, SWITCHES",
        "paused, starting up, start, SWITCHES"
    })
    void tellsWhetherAQemuHoldsItsGuest(
            String state, String reason, String job, ActiveQemu.State expected, @TempDir Path directory)
            throws IOException {
        Files.writeString(directory.resolve("db.xml"), """
        <domstatus state='%s' reason='%s' pid='4711'><job type='none' async='%s'/>
          <domain id='7'><name>db</name><uuid>fd000000-0000-4000-8000-000000000001</uuid></domain>
        </domstatus>""".formatted(state, reason, job));
        StatusFiles files = new StatusFiles(new HostId("h1"), directory);

        assertThat(files.active("4711"::equals))
                .singleElement()
                .extracting(ActiveQemu::id, ActiveQemu::state)
                .containsExactly(7L, expected);
        assertThat(files.active(pid -> false)).as("its qemu is gone").isEmpty();
    }
}
