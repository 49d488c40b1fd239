package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.history.History;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.RebootState;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.quorumfence.coordinator.status.core.CellConditions;
import io.quorumfence.model.CellId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Gives one cell's status the stored events of reboots and incidents, so that it shows the right causes and times even
 * if this coordinator has restarted or missed them. Belongs to the gate's loop.
 */
final class HistoryRecall {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(2);

    /** Of each kind; enough for every host of the largest cell. */
    private static final int EVENTS_READ = 128;

    private final History log;
    private final CellId cell;
    private final CellConditions conditions;
    private long readRevision = -1;
    private long notBeforeNs = Long.MIN_VALUE;

    HistoryRecall(History log, CellId cell, CellConditions conditions) {
        this.log = log;
        this.cell = cell;
        this.conditions = conditions;
    }

    /** @param revision changes whenever the history does, and so with each new incident */
    void update(long revision, Context loop, long nowNs) {
        if (revision == readRevision || nowNs < notBeforeNs) {
            return;
        }
        notBeforeNs = Long.MAX_VALUE;
        List<Future<List<JsonObject>>> reads = CellConditions.RECALLED.stream()
                .map(kind -> log.events(
                        new History.Filter(cell.value(), null, null, kind, 0, Long.MAX_VALUE),
                        RebootState.of(kind).isPresent() ? 1 : EVENTS_READ))
                .toList();
        Future.fromCompletionStage(Future.all(reads).toCompletionStage(), loop)
                .compose(all -> loop.executeBlocking(
                        () -> reads.stream()
                                .flatMap(read -> read.result().stream())
                                .map(row -> ApiReader.read(row, Event.class))
                                .toList(),
                        false))
                .onComplete(read -> {
                    notBeforeNs = nowNs + PAUSE_NS;
                    if (read.succeeded()) {
                        readRevision = revision;
                        conditions.recall(read.result());
                    }
                });
    }
}
