package io.quorumfence.agent.natives;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The checks of VM disks. */
@Timeout(60)
class WorkerLookTest {
    @RegisterExtension
    final Litter litter = new Litter();

    @TempDir
    private Path dir;

    @Test
    void aHungDiskDelaysNoOtherCheck() throws Exception {
        StuckStorage storage = new StuckStorage(litter, dir);
        storage.withholdReads();
        Path good = Files.write(dir.resolve("a disk\nwith a line break"), new byte[8192]);

        BufferedReader answers = start("--look-all", storage.file().toString(), good.toString(), "/proc/self/mem")
                .inputReader();
        storage.awaitHeld();

        assertThat(List.of(answers.readLine(), answers.readLine()))
                .containsExactlyInAnyOrder("1 read", "2 lost Input/output error");
        storage.release();
        assertThat(answers.readLine()).isEqualTo("0 read");
        assertThat(answers.readLine()).isNull();
    }

    @Test
    void opensNothingButFilesAndBlockDevices() throws Exception {
        Path fifo = dir.resolve("fifo");
        assertThat(litter.run("mkfifo", fifo.toString()).code()).isZero();

        assertThat(Litter.end(start("--look-all", fifo.toString())).out()).contains("0 unknown Block device required");
    }

    @Test
    void anRbdCheckThatCannotConnectIsNoLoss() throws Exception {
        Process check = start("--look-rbd", "rbd/v1", "", dir + "/none.conf", "", "", "", "20");

        assertThat(Litter.end(check).out()).startsWith("unknown ");
    }

    @Test
    void anRbdCheckRefusesIncompleteInput() throws Exception {
        Litter.Result result = Litter.end(start("--look-rbd", "rbd/v1", ""));

        assertThat(result.code()).isEqualTo(64);
        assertThat(result.err()).contains("seven texts");
    }

    private Process start(String mode, String... texts) throws IOException {
        Process process = litter.start(NativePrograms.path("qf-lane"), mode);
        try (OutputStream in = process.getOutputStream()) {
            in.write((String.join("\0", texts) + "\0").getBytes(StandardCharsets.UTF_8));
        }
        return process;
    }
}
