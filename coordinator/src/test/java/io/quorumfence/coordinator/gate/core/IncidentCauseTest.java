package io.quorumfence.coordinator.gate.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.AgentPhase;
import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.Incident;
import io.quorumfence.coordinator.protocol.IncidentSummary;
import io.quorumfence.coordinator.protocol.Observation;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.status.IncidentSummaries;
import io.quorumfence.coordinator.status.core.CellConditions;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.coordinator.status.core.CoordinatorCensus;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceCause;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** An incident names why its host went down, and advises accordingly. */
class IncidentCauseTest {
    private static final String ORDERED = "h1 was reset on the order of ann (cable: two)";

    private final GateBench bench = new GateBench();
    private CellConditions conditions = new CellConditions(TimeUnit.NANOSECONDS::toMillis);

    private CellPicture picture() {
        bench.passMs(4_000).statuses();
        return conditions.next(bench.view(), Optional.empty(), Risks.NONE, new CoordinatorCensus(List.of()), List.of());
    }

    private Incident incident() {
        return picture().status().incidents().get(0);
    }

    private FenceCause order(long counter) {
        return FenceCause.ordered(bench.h1.id, counter, "ann", "cable: two");
    }

    private void latches(FenceCause... causes) {
        picture();
        bench.h1.phase = AgentPhase.LATCHED;
        bench.h1.latched = true;
        bench.h1.causes = List.of(causes);
        picture();
    }

    private void isFenced() {
        bench.suspectedByAll(14_000);
        bench.record.claim(1, bench.h1, 1, "h2", ClaimStage.PROVEN);
    }

    /** Newest first. */
    private List<Event> history() {
        List<Event> events = new ArrayList<>();
        conditions.changes().forEach(change -> events.add(0, stored(change, events.size())));
        return events;
    }

    private static Event stored(CellEvent change, int number) {
        List<Observation> evidence = change.evidence().stream()
                .map(seen -> new Observation(seen.who(), seen.host().value(), seen.saw(), seen.plane(), seen.ageMs()))
                .toList();
        return new Event(
                "e" + number,
                number,
                "lab1",
                change.kind(),
                change.host().value(),
                Objects.toString(change.vm(), null),
                change.text(),
                null,
                null,
                null,
                evidence,
                null,
                change.incident());
    }

    @Test
    void anOperatorsFenceNamesTheOperatorAndTheReason() {
        latches(order(1));
        isFenced();

        CellPicture picture = picture();

        Incident incident = picture.status().incidents().get(0);
        assertThat(incident.headline()).startsWith(ORDERED).doesNotContain("failed");
        assertThat(incident.nextStep())
                .startsWith("Repair the fault for which ann (cable: two) had h1 fenced.")
                .isEqualTo(requireNonNull(picture.hosts().get(bench.h1.id)).nextStep());
        assertThat(IncidentSummaries.of(history()))
                .extracting(IncidentSummary::title)
                .containsExactly(ORDERED);
    }

    @Test
    void aResetForHangingDisksAdvisesToRepairTheStoragePath() {
        latches(FenceCause.of(bench.h1.id, 1, FenceCause.DISKS_HANG));
        isFenced();

        assertThat(incident())
                .extracting(Incident::title, Incident::nextStep)
                .containsExactly(
                        "h1 reset itself for hanging disks",
                        "Repair the path from h1 to the storage of its VMs. It rejoins by itself.");
    }

    @Test
    void aHostThatFencedItselfIsNotToBeBooted() {
        latches();
        isFenced();

        Incident incident = incident();
        assertThat(incident.title()).isEqualTo("h1 lost its lease");
        assertThat(incident.nextStep()).startsWith("Check the paths from h1");
    }

    @Test
    void peersGiveTheCauseForAHostWithoutAnAgent() {
        bench.h2.causes = List.of(order(1));
        isFenced();

        assertThat(incident().title()).isEqualTo(ORDERED);
    }

    @Test
    void theCauseOfAnEarlierIncarnationExplainsNoLaterFailure() {
        bench.h2.causes = List.of(order(0));
        isFenced();

        Incident incident = incident();
        assertThat(incident.title()).isEqualTo("h1 failed");
        assertThat(incident.nextStep()).startsWith("Boot h1");
    }

    @Test
    void aCauseOfALaterReleaseIsAFailure() {
        latches(FenceCause.of(bench.h1.id, 1, "overheated"));
        isFenced();

        assertThat(incident().title()).isEqualTo("h1 failed");
    }

    @Test
    void aShutdownThatEndsTheLeaseStaysAShutdown() {
        bench.h1.shuttingDown = true;
        latches();
        isFenced();

        assertThat(incident().title()).isEqualTo("h1 was shut down");
    }

    @Test
    void aRestartedCoordinatorTakesTheCauseFromTheHistory() {
        picture();
        bench.h2.causes = List.of(order(1));
        isFenced();
        picture();
        List<Event> history = history();
        history.removeIf(event -> !CellConditions.RECALLED.contains(event.kind()));
        bench.h2.causes = List.of();
        conditions = new CellConditions(TimeUnit.NANOSECONDS::toMillis);
        assertThat(incident().title()).isEqualTo("h1 failed");

        conditions.recall(history);

        assertThat(incident().title()).isEqualTo(ORDERED);
    }
}
