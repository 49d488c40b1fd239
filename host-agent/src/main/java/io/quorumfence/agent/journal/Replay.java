package io.quorumfence.agent.journal;

import io.quorumfence.agent.fencing.core.AgentCore;
import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.step.Step;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a journal's observations through the decision core again and compares what it decides with what the journal says
 * was decided. A process is replayed from its start line on, or from a snapshot where that is gone; from a gap on
 * nothing is known, until the next of either. One object for one journal.
 */
public final class Replay {
    private static final Observation TICK = new LocalObservation.Ticked();

    private final Consumer<Decision> into;
    private final ArrayDeque<Decision> expected = new ArrayDeque<>();
    private @Nullable AgentState state;
    private @Nullable String difference;
    private @Nullable String end;
    private String host = "";
    private int processes;
    private long steps;
    private long decisions;
    private long skipped;
    private int gaps;

    private Replay(Consumer<Decision> into) {
        this.into = into;
    }

    /** What the core decided at a step. */
    public record Decision(long nowNs, JournalEvent event) {}

    /**
     * @param processes how many were replayed from their start or a snapshot on
     * @param skipped lines that could not be replayed: damaged, before a start line, or behind a gap
     * @param difference the first one, with its place; the replay ended there
     * @param end why the last process was not replayed to its last line, though nothing differed
     */
    public record Report(
            String host,
            int processes,
            long steps,
            long decisions,
            long skipped,
            int gaps,
            Optional<String> difference,
            Optional<String> end) {}

    /**
     * Replays a directory of journal files, or one of them.
     *
     * @param into gets each decision that the core made and the journal confirmed, in order
     */
    public static Report of(Path journal, Consumer<Decision> into) throws IOException {
        Replay replay = new Replay(into);
        JournalReader.read(journal, replay::take, () -> replay.skipped++);
        return replay.report();
    }

    private Report report() {
        // What was decided in the last step may have been lost with the process, before its line was on disk.
        return new Report(
                host,
                processes,
                steps,
                decisions,
                skipped,
                gaps,
                Optional.ofNullable(difference),
                Optional.ofNullable(end));
    }

    private void take(JournalLine line) {
        if (difference != null) {
            return;
        }
        if (line.start().isPresent()) {
            begin(line.start().get());
            return;
        }
        if (line.kind().equals("gap")) {
            gaps++;
            stop("a gap at line " + line.seq());
        }
        AgentState now = state;
        if (now == null && line.kind().equals(Line.SNAPSHOT)) {
            resume(line);
            return;
        }
        if (now == null) {
            skipped++;
            return;
        }
        try {
            for (long tick : line.ticks()) {
                step(TICK, tick, line.seq());
            }
            one(line);
        } catch (RuntimeException e) {
            stop("the core failed at line " + line.seq() + ": " + Causes.of(e));
        }
    }

    private void begin(JournalStart start) {
        expected.clear();
        end = null;
        host = start.config().host().value();
        state = new AgentState(start.config(), start.facts());
        processes++;
    }

    private void resume(JournalLine line) {
        try {
            AgentState found = StateSnapshot.read(Line.parse(line.text().getBytes(StandardCharsets.UTF_8))
                    .orElseThrow()
                    .path(Line.DATA));
            host = CoreView.of(found).config().host().value();
            state = found;
            end = null;
            processes++;
        } catch (RuntimeException e) {
            skipped++;
            stop("the snapshot in line " + line.seq() + " is damaged, or another release wrote it: " + Causes.of(e));
        }
    }

    private void stop(String why) {
        state = null;
        expected.clear();
        end = why;
    }

    private void one(JournalLine line) {
        if (line.observation().isPresent()) {
            step(line.observation().get(), line.nowNs(), line.seq());
        } else if (line.event().isPresent()) {
            confirm(new Decision(line.nowNs(), line.event().get()), line.seq());
        } else if (!Set.of("open", Line.TICKS, Line.SNAPSHOT).contains(line.kind())) {
            stop("line " + line.seq() + " is of a kind that this version does not know");
        }
    }

    private void step(Observation observation, long nowNs, long seq) {
        AgentState own = state;
        if (own == null || difference != null) {
            return;
        }
        if (!expected.isEmpty()) {
            difference = "before line " + seq + ": the core decides " + expected.peek() + ", the journal says nothing";
            return;
        }
        Step step = AgentCore.step(own, observation, nowNs);
        steps++;
        step.events().forEach(event -> expected.add(new Decision(nowNs, event)));
    }

    private void confirm(Decision journalled, long seq) {
        if (difference != null) {
            return;
        }
        Decision decided = expected.poll();
        if (decided == null
                || decided.nowNs() != journalled.nowNs()
                || !Wording.isSameDecision(decided.event(), journalled.event())) {
            difference = "line " + seq + ": the journal says " + journalled + ", the core decides "
                    + (decided == null ? "nothing" : decided);
            return;
        }
        decisions++;
        into.accept(journalled);
    }
}
