package io.quorumfence.sim.world;

import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.coordinator.notify.core.CellReport;
import io.quorumfence.coordinator.notify.core.Notifier;
import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.IncidentSummary;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Observation;
import io.quorumfence.coordinator.protocol.RebootState;
import io.quorumfence.coordinator.protocol.VmStory;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.status.CellChanges;
import io.quorumfence.coordinator.status.IncidentSummaries;
import io.quorumfence.coordinator.status.VmStories;
import io.quorumfence.coordinator.status.core.CellConditions;
import io.quorumfence.coordinator.status.core.CellPicture;
import io.quorumfence.coordinator.status.core.CoordinatorCensus;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Runs one coordinator's incident tracker once a second, and its readers: status, history and notifications. */
public final class SimReports {
    private static final long LOOK_NS = 1_000 * SimCell.MILLI;

    /** Newest first. */
    public final List<Event> history = new ArrayList<>();

    /** What a receiver of every severity has got. */
    public final List<Notice> notices = new ArrayList<>();

    private final SimCell cell;
    private final SimPlanner coordinator;
    private CellConditions conditions;
    private CellChanges changes = new CellChanges();
    private long skippedMs;
    private final Notifier notifier;
    private CellPicture picture;

    public SimReports(SimCell cell, SimPlanner coordinator) {
        this.cell = cell;
        this.coordinator = coordinator;
        conditions = newConditions();
        notifier = new Notifier(
                new Notifier.Self("cell", "c", "c", wallMs()),
                List.of(new Notifier.Route("mail", Severity.INFO, false)),
                ms -> "TIME",
                cell.time.nowNs());
        picture = look();
    }

    private CellConditions newConditions() {
        return new CellConditions(ns -> wallMs() - (coordinator.view().nowNs() - ns) / SimCell.MILLI);
    }

    /** Forgets all but the history and the notices, as a restart or another coordinator does. */
    public void restart() {
        conditions = newConditions();
        changes = new CellChanges();
    }

    /** Moves only the wall clock, so that a deadline of hours needs no simulated hours. */
    public void skip(Duration span) {
        skippedMs += span.toMillis();
    }

    /** As {@code qf cell reboot} does. */
    public void report(RebootState state, SimHost host, String text) {
        history.add(0, stored(new CellEvent(state.word(), host.id, text)));
    }

    public long wallMs() {
        return cell.time.nowNs() / SimCell.MILLI + skippedMs;
    }

    /** What {@code qf status} and the head of the page show. */
    public CellStatus status() {
        return picture.status();
    }

    /** The page's list of incidents. */
    public List<IncidentSummary> incidents() {
        return IncidentSummaries.of(history);
    }

    /** What {@code qf explain vm} tells. */
    public List<String> story(VmId vm) {
        List<Event> events = history.stream()
                .filter(event -> event.vm() == null
                        ? !event.kind().equals("claim")
                        : event.vm().equals(vm.toString()))
                .toList();
        return VmStories.of(vm, picture, coordinator.planner().catalog().vm(vm), Optional.empty(), events, "").stream()
                .flatMap(story -> story.steps().stream())
                .map(VmStory.Step::text)
                .toList();
    }

    private CellPicture look() {
        Planner planner = coordinator.planner();
        CellPicture now = conditions.next(
                coordinator.view(),
                Optional.of(planner),
                Risks.of(planner.survives(), planner.statuses()),
                new CoordinatorCensus(List.of()),
                List.of());
        changes.next(now, conditions.changes()).forEach(event -> history.add(0, stored(event)));
        conditions.recall(history.stream()
                .filter(event -> CellConditions.RECALLED.contains(event.kind()))
                .toList());
        for (Notifier.Send send : notifier.step(CellReport.of(now), wallMs(), cell.time.nowNs())) {
            notices.addAll(send.notices());
            notifier.sent(send, new Notifier.Result(true, ""), wallMs());
        }
        cell.time.after(LOOK_NS, () -> picture = look());
        return now;
    }

    private Event stored(CellEvent event) {
        List<Observation> evidence = event.evidence().stream()
                .map(seen -> new Observation(seen.who(), seen.host().value(), seen.saw(), seen.plane(), seen.ageMs()))
                .toList();
        return new Event(
                "e" + history.size(),
                Objects.requireNonNullElse(event.atMs(), wallMs()),
                "cell",
                event.kind(),
                event.host().value(),
                Objects.toString(event.vm(), null),
                event.text(),
                null,
                null,
                null,
                evidence,
                null,
                event.incident());
    }
}
