package io.quorumfence.agent.vm.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.VmId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What tells an owner's stop from one that the host forced. */
class ForcedEndsTest {
    private static final VmId VM = new VmId(new UUID(1, 1));

    @TempDir
    private Path run;

    private ForcedEnds ends() {
        return new ForcedEnds(run, List.of("cat", run + "/system"));
    }

    @Test
    void forgetsOnlyTheFenceOfAnEarlierRun() throws IOException {
        Path mark = Files.createDirectories(run.resolve("fenced")).resolve(VM.toString());
        Files.writeString(mark, ProcessHandle.current().pid() + "\n");
        ends().forget(VM);
        assertThat(ends().isFenced(VM)).isTrue();
        Files.writeString(mark, "0\n");
        ends().forget(VM);
        assertThat(ends().isFenced(VM)).isFalse();
    }

    @Test
    void seesAShutdownOfTheHost() throws IOException {
        Files.writeString(run.resolve("system"), "running\n");
        assertThat(ends().checkShutdown()).isFalse();
        Files.writeString(run.resolve("system"), "stopping\n");
        assertThat(ends().checkShutdown()).isTrue();
    }
}
