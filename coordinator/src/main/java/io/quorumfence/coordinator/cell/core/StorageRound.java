package io.quorumfence.coordinator.cell.core;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.quorumfence.coordinator.cell.core.AgentReport.Answered;
import io.quorumfence.wire.api.StatusMessage;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * How long one round of requests to a storage majority takes on one host. The gate adds a multiple of it to every
 * wait that depends on storage. It never counts towards a proof.
 *
 * @param ms the recent peak: an agent reports only its last round, and rounds differ in their number of requests
 * @param seenNs when the peak was reported, on the coordinator's clock
 */
public record StorageRound(long ms, long seenNs) {
    public static final StorageRound UNMEASURED = new StorageRound(0, 0);

    /** Keeps every wait bounded after a storage has hung for a long time. */
    private static final long MAX_MS = 30_000;

    private static final long PEAK_HELD_MS = 20_000;
    private static final long SLOW_MS = 250;

    /** A read and two ballot phases, each behind a heartbeat, behind another change, with rounds to spare. */
    private static final int ROUNDS_PER_CHANGE = 16;

    /** The peak after one more status. */
    public StorageRound with(Answered answer) {
        long latestMs = Math.min(MAX_MS, majorityMs(answer.status()).orElse(0));
        boolean expired = answer.endedNs() - seenNs > MILLISECONDS.toNanos(PEAK_HELD_MS + 4 * ms);
        return latestMs >= ms || expired ? new StorageRound(latestMs, answer.endedNs()) : this;
    }

    /** Whether a change of the record takes a second or more. */
    boolean isSlow() {
        return ms > SLOW_MS;
    }

    /** The extra time to allow for one change of the cell record. */
    public long recordChangeMs() {
        return ROUNDS_PER_CHANGE * ms;
    }

    /** The last round on the slowest storage that works. */
    public static long slowestMs(AgentStatus status) {
        return Math.min(MAX_MS, working(status).max().orElse(0));
    }

    /** The last round on the fastest majority; empty when no majority works. */
    static OptionalLong majorityMs(AgentStatus status) {
        return working(status).sorted().skip(status.storages().size() / 2).findFirst();
    }

    static boolean works(StatusMessage.Storage worker) {
        return !worker.state().equals("shut") && worker.detail().isEmpty();
    }

    private static LongStream working(AgentStatus status) {
        return status.storages().stream()
                .filter(StorageRound::works)
                .mapToLong(worker -> Objects.requireNonNullElse(worker.lastLatencyMs(), 0L));
    }
}
