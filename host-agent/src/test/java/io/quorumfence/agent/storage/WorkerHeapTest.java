package io.quorumfence.agent.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.StorageId;
import io.quorumfence.wire.Layout;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The ballots of a large cell are a large part of the agent's heap, and those of all storages are read at once. */
@Timeout(60)
class WorkerHeapTest {
    private static final int BYTES = 64 << 20;

    @TempDir
    private Path directory;

    @Test
    void whatIsReadIsHeldOnce() throws Exception {
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve("storage").toFile(), "rw")) {
            file.setLength(BYTES);
        }
        Process agent = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-Xmx" + 2 * BYTES,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Reader.class.getName(),
                        StorageBench.NATIVES.toAbsolutePath().toString(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        assertThat(new String(agent.getInputStream().readAllBytes())).isEqualTo("read " + BYTES);
        assertThat(agent.waitFor()).isZero();
    }

    /** An agent of few words. */
    static final class Reader {
        private Reader() {}

        public static void main(String[] words) throws Exception {
            Path directory = Path.of(words[1]);
            StorageSpec storage = new StorageSpec(
                    new StorageId("s1"), directory.resolve("storage").toString(), Optional.empty());
            try (WorkerProcess worker = WorkerProcess.start(
                    Path.of(words[0]).resolve("qf-lane"), directory.resolve("lock"), storage, List.of())) {
                WorkerReply reply = worker.run(WorkerOp.read(new Layout.Range(0, BYTES)));
                System.out.print("read " + reply.reads().get(0).remaining());
            }
        }
    }
}
