package io.quorumfence.coordinator.notify.core;

import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notice.Content;
import io.quorumfence.coordinator.protocol.Notice.Phase;
import io.quorumfence.coordinator.protocol.Notice.Topic;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;

/**
 * What the drafts of one step are made from.
 *
 * @param clock words a wall time
 */
record Moment(CellReport cell, NoticeLog log, LongFunction<String> clock, long wallMs) {
    /** When an open topic began; now for any other. */
    long sinceMs(Topic topic) {
        return log.open(topic).map(told -> told.content().sinceMs()).orElse(wallMs);
    }

    Draft over(Notice told, String title, List<String> lines, Duration delay) {
        return new Draft(
                told.topic(),
                new Content(Phase.OVER, told.content().sinceMs(), told.content().hosts(), List.of(), title, lines),
                delay);
    }

    /** The sentence with which the end of an alert begins. */
    String ending(Notice told) {
        return "This was reported at " + clock.apply(told.content().sinceMs()) + " and is over.";
    }
}
