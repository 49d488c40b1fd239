package io.quorumfence.sim.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultTableTest {
    private static final Path ROOT = Path.of("..");

    @Test
    void theManualShowsTheRecordedResults() throws IOException {
        String page = Files.readString(ROOT.resolve(FailuresPage.PATH));
        assertThat(page)
                .as("run ./qf sim table --write")
                .isEqualTo(FailuresPage.filled(page, FaultTable.recorded(ROOT)));
    }

    @Test
    void aHangingVmIsDownAndWorseThanARecordWithoutIt(@TempDir Path empty) throws IOException {
        FaultTable played = FaultTable.play(Pattern.compile("(power-loss|storage-cable) 3$"), Optional.empty());
        Path results = empty.resolve(FaultTable.RESULTS);
        Files.createDirectories(results.getParent());
        Files.writeString(results, "storage-cable 3: late\n");
        assertThat(played.worseThan(FaultTable.recorded(empty))).containsExactly("storage-cable 3: down");
        Files.writeString(results, "storage-cable 3: down\n");
        assertThat(played.worseThan(FaultTable.recorded(empty))).isEmpty();
    }

    @Test
    @Extended
    void noEntryIsWorseThanRecorded() throws IOException {
        assertThat(FaultTable.play(Pattern.compile(""), Optional.empty()).worseThan(FaultTable.recorded(ROOT)))
                .as("./qf sim table ENTRY --timeline shows why")
                .isEmpty();
    }
}
