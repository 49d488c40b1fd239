package io.quorumfence.agent.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Released;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReleasedJournalTest {
    @ParameterizedTest(name = "from a snapshot: {0}")
    @CsvSource({"false, 13", "true, 9"})
    void theRotatedJournalOfTheLastReleaseReplaysAlike(boolean fromSnapshot, long decisions, @TempDir Path directory)
            throws IOException {
        Released.unpack("77855833.zip", directory);
        Path journal = directory.resolve("journal");
        if (fromSnapshot) {
            Files.delete(journal.resolve("journal-0000000000000000001.jsonl"));
        }

        Replay.Report report = Replay.of(journal, decision -> {});

        assertThat(report.difference()).isEmpty();
        assertThat(report.end()).isEmpty();
        assertThat(report.processes()).isOne();
        assertThat(report.decisions()).isEqualTo(decisions);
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
