package io.quorumfence.agent.fencing.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** What became of a process that could not be read. */
class ProcFilesTest {
    /** The C library's texts for errors are in the host's language, and Java passes them on. */
    private static final IOException IN_GERMAN = new IOException("Kein passender Prozess gefunden");

    @Test
    void aProcessThatEndedWhileItWasReadIsGoneInEveryLanguage() throws Exception {
        Process process = new ProcessBuilder("true").start();
        process.waitFor();

        assertThat(ProcFiles.goneOr(Path.of("/proc/" + process.pid() + "/stat"), IN_GERMAN))
                .isEmpty();
    }

    @Test
    void oneThatIsStillThereIsNot() {
        assertThatThrownBy(() -> ProcFiles.goneOr(Path.of("/proc/self/stat"), IN_GERMAN))
                .isSameAs(IN_GERMAN);
    }
}
