package io.quorumfence.agent.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.VmId;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.LocalObservation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Months of a journal with a small budget, whose inputs fill a file in a few days. */
class DecisionArchiveTest {
    private static final long FILE_BYTES = 32_768;
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    @TempDir
    Path directory;

    private long decided;

    /** A new agent every five days. */
    private void run(int days, int decisionsADay) throws InterruptedException {
        JournalSpec spec = new JournalSpec(directory, Map.of(), FILE_BYTES, 16, Duration.ofDays(90));
        for (int first = 0; first < days; first += 5) {
            Journal journal = Journal.start(spec, new AlarmLog());
            try (journal) {
                for (long day = first; day < first + 5; day++) {
                    journal.observe(new LocalObservation.HookChecked("x".repeat(7_000)), day, day * DAY_MS);
                    List<JournalEvent> events = Stream.<JournalEvent>generate(
                                    () -> new JournalEvent.StartAdmitted(new VmId(new UUID(7, 7)), ++decided, "claim"))
                            .limit(decisionsADay)
                            .toList();
                    journal.append(events, day, day * DAY_MS)
                            .toCompletableFuture()
                            .join();
                }
            }
            // Closing gives up after two seconds. An agent's process would then end, and its archiving with it.
            journal.thread.join();
        }
    }

    /** The numbers of the decisions that are left, which must be the last ones, each once. */
    private long decisionsLeft() throws IOException {
        List<Long> found = new ArrayList<>();
        for (Path journal : List.of(directory.resolve("decisions"), directory)) {
            assertThat(JournalCheck.verify(journal).bad()).isEmpty();
            JournalReader.read(
                    journal,
                    line -> line.event().ifPresent(event -> found.add(((JournalEvent.StartAdmitted) event).claim())),
                    () -> {});
        }
        assertThat(found)
                .isEqualTo(LongStream.rangeClosed(decided - found.size() + 1, decided)
                        .boxed()
                        .toList());
        return found.size();
    }

    private long bytes() throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    @Test
    void keepsNinetyDaysOfDecisionsInPlaceOfInputs() throws Exception {
        run(300, 10);

        assertThat(decisionsLeft()).isBetween(900L, 1_100L);
        assertThat(JournalFiles.list(directory)).hasSizeBetween(5, 12);
        // Each file may be larger by its last batch.
        assertThat(bytes()).isLessThan(16 * FILE_BYTES + 12 * 7_000);
    }

    @Test
    void aFloodOfDecisionsLeavesAQuarterToTheInputsAndStaysWithinTheBudget() throws Exception {
        run(100, 40);

        assertThat(decisionsLeft()).isBetween(1_000L, 2_500L);
        assertThat(JournalFiles.list(directory)).hasSize(4);
        assertThat(bytes()).isLessThan(17 * FILE_BYTES);
    }

    @Test
    void oldFilesGoEvenIfTheirDecisionsCannotBeKept() throws Exception {
        Files.createFile(directory.resolve("decisions"));

        run(100, 1);

        assertThat(JournalFiles.list(directory)).hasSize(16);
    }
}
