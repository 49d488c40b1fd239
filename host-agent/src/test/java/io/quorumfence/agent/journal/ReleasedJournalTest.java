package io.quorumfence.agent.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Released;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleasedJournalTest {
    /** Its proof and its other texts are worded differently today. */
    @Test
    void aReleasedFailoverReplaysWithTheSameDecisions(@TempDir Path directory) throws IOException {
        Released.unpack("journal.zip", directory);

        Replay.Report report = Replay.of(directory, decision -> {});

        assertThat(report.difference()).isEmpty();
        assertThat(report.decisions()).isEqualTo(12);
    }

    @Test
    void everyLineOfAReleasedJournalIsUnderstood(@TempDir Path directory) throws IOException {
        Released.unpack("journal.zip", directory);
        List<JournalLine> lines = new ArrayList<>();

        JournalReader.read(directory, lines::add, () -> {});

        assertThat(JournalCheck.verify(directory).bad()).isEmpty();
        assertThat(lines).hasSize(1839);
        assertThat(lines.get(1).start().orElseThrow().config().host()).hasToString("h2");
        assertThat(lines)
                .filteredOn(line -> line.kind().equals(Line.EVENT))
                .isNotEmpty()
                .allMatch(line -> line.event().isPresent());
        assertThat(lines)
                .filteredOn(line -> line.kind().equals(Line.OBSERVATION))
                .isNotEmpty()
                .allMatch(line -> line.observation().isPresent());
    }
}
