package io.quorumfence.agent.fencing.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PtraceScopeTest {
    @TempDir
    private Path directory;

    @Test
    void tellsOnlyOfAKernelThatLendsNoDescriptor() throws IOException {
        Path file = directory.resolve("ptrace_scope");
        assertThat(PtraceScope.notice(file)).isEmpty();
        Files.writeString(file, "1\n");
        assertThat(PtraceScope.notice(file)).isEmpty();
        Files.writeString(file, "3\n");
        assertThat(PtraceScope.notice(file))
                .hasValueSatisfying(line -> assertThat(line).startsWith("kernel.yama.ptrace_scope is 3: "));
    }
}
