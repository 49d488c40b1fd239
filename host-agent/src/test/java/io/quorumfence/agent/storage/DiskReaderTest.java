package io.quorumfence.agent.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.LocalCommand.LookAtDisk;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskReaderTest {
    /** A program that is not there is an answer from the thread that would have started it. */
    @Test
    void whoAsksForALookStartsNoProcess(@TempDir Path dir) throws Exception {
        CompletableFuture<Thread> answered = new CompletableFuture<>();
        DiskReader reader =
                new DiskReader(dir.resolve("none"), observation -> answered.complete(Thread.currentThread()));

        reader.look(new LookAtDisk(1, new StorageId("s1"), "/dev/null"));

        assertThat(answered.get(30, TimeUnit.SECONDS)).isNotSameAs(Thread.currentThread());
    }
}
