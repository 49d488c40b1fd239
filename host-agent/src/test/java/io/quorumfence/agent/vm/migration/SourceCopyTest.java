package io.quorumfence.agent.vm.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.host.port.Handover.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only libvirt's confirmation of this run's migration may release the destination's copy. */
class SourceCopyTest {

    @TempDir
    private Path root;

    private Source after(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
        return new SourceCopy(root, "db", 4).read();
    }

    @ParameterizedTest
    @CsvSource({
        "migration, migration out, perform3_done, 4, MIGRATING",
        "migration, migration out, confirm3_cancelled, 4, MIGRATING",
        "migration, migration out, confirm3, 4, CONFIRMED",
        "migration, migration out, confirm3, 41, OTHER",
        "migration, none, none, 4, HELD",
        "api error, none, none, 4, HELD",
        "user, none, none, 4, OTHER"
    })
    void readsThePhase(String reason, String job, String phase, int id, Source expected) throws IOException {
        assertThat(after("run/libvirt/qemu/db.xml", """
                <domstatus state='paused' reason='%s' pid='9'>
                  <job type='none' async='%s' phase='%s' flags='0x3'/>
                  <domain type='kvm' id='%d'>
                """.formatted(reason, job, phase, id)))
                .isEqualTo(expected);
    }

    @Test
    void anEndCountsOnlyIfItsReasonIsAMigration() throws IOException {
        String log = "var/log/libvirt/qemu/db.log";
        String end = "2026-01-01 10:00:00.000+0000: shutting down, reason=";
        assertThat(after(log, end + "migrated\n")).isEqualTo(Source.CONFIRMED);
        assertThat(after(log, end + "saved\n")).isEqualTo(Source.OTHER);
        assertThat(after(log, end + "crashed\n")).isEqualTo(Source.OTHER);
    }
}
