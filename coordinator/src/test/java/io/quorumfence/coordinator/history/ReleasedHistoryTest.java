package io.quorumfence.coordinator.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.quorumfence.coordinator.status.IncidentSummaries;
import io.quorumfence.testkit.Released;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReleasedHistoryTest {
    @ParameterizedTest
    @ValueSource(strings = {"6c12e481", "9a985148", "fe2305f0", "3d5ff5e7", "77855833"})
    void aLaterReleasesDatabaseKeepsTheStoryOfItsFailover(String release, @TempDir Path directory) throws IOException {
        Released.unpack(release + ".zip", directory);

        History history = History.open(directory.resolve("history.db"), 100, 30_000);
        try {
            assertThat(Waits.on(history.events(new History.Filter(null, "h1", null, null, 0, Long.MAX_VALUE), 100)))
                    .extracting(row -> row.getString("kind"))
                    .contains("host-down", "suspected", "fenced", "allow", "vm-moved");
            assertThat(history.finalVerdicts()).hasSize(1);
            List<Event> events =
                    Waits.on(history.events(new History.Filter(null, null, null, null, 0, Long.MAX_VALUE), 100))
                            .stream()
                            .map(row -> ApiReader.read(row, Event.class))
                            .toList();
            assertThat(IncidentSummaries.of(events)).singleElement().satisfies(incident -> {
                // Releases before 0.5 stored no incident, so it takes the id of its first event.
                assertThat(events)
                        .filteredOn(event -> event.kind().equals("host-down"))
                        .extracting(event -> Objects.requireNonNullElse(event.incident(), event.id()))
                        .contains(incident.id());
                assertThat(incident.outcome()).startsWith("1 VM was running again after");
            });
        } finally {
            history.close();
        }
    }

    @Test
    void aReleasedDatabaseKeepsItsVerdictsAndItsPermit(@TempDir Path directory) throws IOException {
        Released.unpack("history.zip", directory);

        History history = History.open(directory.resolve("history.db"), 100, 30_000);
        try {
            assertThat(Waits.on(history.latest(10)))
                    .extracting(row -> row.getString("id") + " " + row.getString("verdict"))
                    .containsSubsequence("after-power-loss ALLOW", "while-cut REFUSE", "while-it-lives REFUSE");
            assertThat(Waits.on(history.events(new History.Filter(null, null, null, null, 0, Long.MAX_VALUE), 100)))
                    .extracting(row -> row.getString("text"))
                    .containsAll(Waits.on(history.latest(100)).stream()
                            .map(row -> row.getString("detail"))
                            .toList());
            assertThat(history.finalVerdicts())
                    .singleElement()
                    .extracting(
                            kept -> ((Verdict.Allow) kept.verdict()).permit().id())
                    .isEqualTo(2L);
        } finally {
            history.close();
        }
    }

    @Test
    void theHistoryOf060KeepsWhoAskedForAnIntent(@TempDir Path directory) throws IOException {
        Released.unpack("77855833.zip", directory);
        History history = History.open(directory.resolve("history.db"), 100, 30_000);
        try {
            assertThat(Waits.on(history.events(new History.Filter(null, null, null, null, 0, Long.MAX_VALUE), 100)))
                    .extracting(row -> row.getString("text"))
                    .contains("anna asked to stop it.", "bob asked to shut it down.");
        } finally {
            history.close();
        }
    }
}
