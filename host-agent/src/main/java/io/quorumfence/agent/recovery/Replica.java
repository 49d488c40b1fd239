package io.quorumfence.agent.recovery;

import io.quorumfence.agent.recovery.core.Bundle;
import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls.Cursor;
import io.quorumfence.model.recovery.RecoveryCalls.Feed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Lets the agent's threads take turns at the recovery core, and wakes those that wait for its catalog. No I/O. */
final class Replica {
    private final String process = UUID.randomUUID().toString();
    private final RecoveryCore core;
    private final Catalog catalog;
    private final Map<HostId, BeatMarks> heard = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
    private volatile BeatMarks marks = BeatMarks.NONE;
    private BiConsumer<VmId, String> names = (vm, name) -> {};

    Replica(RecoveryCore core) {
        this.core = core;
        catalog = core.catalog().entries();
    }

    synchronized <T> T call(Function<RecoveryCore, T> step) {
        long before = catalog.sequence();
        heard.forEach((host, said) -> {
            heard.remove(host, said);
            core.catalog().heard(host, said);
        });
        try {
            return step.apply(core);
        } finally {
            if (catalog.sequence() != before) {
                catalog.since(before)
                        .vms()
                        .forEach(entry ->
                                names.accept(entry.vm(), entry.profile().name()));
                waiting.forEach(reader -> reader.complete(true));
                waiting.clear();
            }
            notifyAll();
        }
    }

    synchronized void tellNames(BiConsumer<VmId, String> names) {
        this.names = names;
    }

    void run(Consumer<RecoveryCore> step) {
        call(locked -> {
            step.accept(locked);
            return locked;
        });
    }

    /** Blocks until the condition holds, and returns false if it does not within the limit. */
    synchronized boolean await(Predicate<RecoveryCore> condition, long limitMs) throws InterruptedException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
        while (!condition.test(core)) {
            long leftNs = endNs - System.nanoTime();
            if (leftNs <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
        }
        return true;
    }

    /** Takes no lock, so that a heartbeat never waits for recovery. The next call merges the marks. */
    void heard(HostId host, BeatMarks said) {
        // This host's own last beat is read only once, and a storage that lags has an older one.
        heard.merge(host, said, (old, now) -> newestStamp(now) < newestStamp(old) ? old : now);
    }

    private static long newestStamp(BeatMarks marks) {
        return marks.newest().stream().mapToLong(BeatMarks.Mark::stamp).reduce(marks.settled(), Math::max);
    }

    /** As of the latest {@link #updateMarks}. Takes no lock. */
    BeatMarks marks() {
        return marks;
    }

    void updateMarks() {
        run(locked -> marks = locked.catalog().marks());
    }

    /** Merges what the disk holds. Returns the cursor after which changes are not on the disk. */
    synchronized Cursor restore(List<Bundle> stored) {
        boolean wasEmpty = catalog.sequence() == 0 && heard.isEmpty();
        run(locked -> stored.forEach(locked.catalog()::merge));
        return new Cursor(process, wasEmpty ? catalog.sequence() : 0);
    }

    /** A cursor of an earlier agent process gets everything. */
    Feed since(Cursor cursor) {
        return call(locked -> new Feed(
                new Cursor(process, catalog.sequence()),
                catalog.since(cursor.process().equals(process) ? cursor.sequence() : 0)));
    }

    synchronized boolean isAt(Cursor cursor) {
        return cursor.equals(new Cursor(process, catalog.sequence()));
    }

    /** Completes on a change after the cursor, or at the limit. Dependent stages must be asynchronous. */
    synchronized CompletableFuture<Boolean> changed(Cursor cursor, long limitMs) {
        if (!isAt(cursor)) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> reader = new CompletableFuture<>();
        waiting.removeIf(CompletableFuture::isDone);
        waiting.add(reader);
        return reader.completeOnTimeout(false, limitMs, TimeUnit.MILLISECONDS);
    }
}
