package io.quorumfence.agent.journal;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The lines of one append, which wait for the journal's thread so that the agent's loop does not block on the disk.
 *
 * @param flushed completed when they are on disk; nobody waits for the lines of an observation
 */
record QueuedLines(List<Line> lines, boolean needsFlush, CompletableFuture<Void> flushed) {
    int size() {
        return lines.size();
    }

    boolean isSnapshot() {
        return lines.get(0) instanceof Line.Snapshot;
    }

    void fail(String why) {
        flushed.completeExceptionally(new JournalLost(why));
    }
}
