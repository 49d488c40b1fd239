package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.IntentState;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The one loop in which commands wait for what they have asked for. Blocks. */
final class Wait {
    /** A host that has just booted needs some seconds to check the VMs' disks. */
    static final Duration PATIENCE = Duration.ofSeconds(15);

    private static final long LOOK_MS = 500;
    /** Short work is looked at more often, so that the looks add little to it. */
    private static final long FIRST_LOOK_MS = 30;

    private static final int LOOKS_PER_WAIT = 16;
    /** Longer than a coordinator needs to hear from the agents after a restart. */
    private static final long BLIND_NS = TimeUnit.MINUTES.toNanos(1);

    /**
     * What one look has found.
     *
     * @param exit {@link Exit#PENDING} while the work goes on
     */
    record Look<T>(T value, int exit, List<String> progress) {
        Look(T value, boolean isDone, boolean isStuck, List<String> progress) {
            this(value, isDone ? Exit.OK : isStuck ? Exit.REFUSED : Exit.PENDING, progress);
        }
    }

    private final Qf qf;
    private final long begunNs = System.nanoTime();
    private final long limitNs;
    private final int together;
    private long informedNs = System.nanoTime();

    /** The limit counts from now, for all waits together. */
    Wait(Qf qf, long limitNs) {
        this(qf, limitNs, 1);
    }

    /** One of so many waits at a time. They show no progress, and look at most 20 times a second together. */
    Wait(Qf qf, long limitNs, int together) {
        this.together = together;
        this.qf = qf;
        this.limitNs = limitNs;
    }

    /** Looks until the work is done, has been stuck for the time of {@code patience}, or the limit is over. */
    <T> Look<T> until(Duration patience, Supplier<Look<T>> look) throws InterruptedException {
        ProgressPace progress = new ProgressPace();
        for (long movedNs = System.nanoTime(); ; Thread.sleep(pauseMs())) {
            Look<T> now = look.get();
            long nowNs = System.nanoTime();
            if (now.exit == Exit.PENDING) {
                movedNs = nowNs;
            } else if (now.exit == Exit.OK || nowNs - movedNs >= patience.toNanos()) {
                return now;
            }
            if (nowNs - begunNs >= limitNs) {
                return new Look<>(now.value, Exit.PENDING, now.progress);
            }
            progress.show(qf, together == 1 ? now.progress : List.of());
        }
    }

    private long pauseMs() {
        long shareMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNs) / LOOKS_PER_WAIT;
        return together > 1 ? Math.max(LOOK_MS, together * 50L) : Math.min(LOOK_MS, Math.max(FIRST_LOOK_MS, shareMs));
    }

    /** Waits for the outcome of the intent that the answer names, at any coordinator. */
    Look<IntentState> forIntent(CoordinatorClient.Answer accepted, @Nullable String cell) throws InterruptedException {
        return until(Duration.ZERO, () -> {
            // A command that finds nothing to do makes no intent.
            IntentState now = accepted.intent() == null ? unchanged("done", "") : read(accepted.intent(), cell);
            List<String> progress = together == 1
                            && now.state().equals("open")
                            && Set.of("migrate", "balance").contains(now.goal())
                    ? MigrationLines.among(
                            MoveWait.look(qf, cell),
                            vm -> vm.vm().equals(now.vm()) || now.partners().contains(vm.name()))
                    : List.of();
            boolean isTold = together > 1 || !progress.isEmpty() || now.detail().isEmpty();
            return new Look<>(
                    now,
                    now.state().equals("done"),
                    now.state().equals("failed"),
                    isTold ? progress : List.of(now.detail()));
        });
    }

    /** A coordinator that has just started may not have the intent yet. */
    private IntentState read(String id, @Nullable String cell) {
        CoordinatorClient.Answer answer = qf.client().look("/v1/intents/" + Text.encoded(id) + Text.inCell(cell));
        if (answer.status() == 200) {
            informedNs = System.nanoTime();
            return answer.value(IntentState.class);
        }
        if (!Set.of(404, 429, 503).contains(answer.status()) || System.nanoTime() - informedNs > BLIND_NS) {
            throw answer.fault();
        }
        return unchanged("open", answer.text("detail"));
    }

    private static IntentState unchanged(String state, String detail) {
        return new IntentState("", "", "", "", "", 0, state, null, "", detail, false, List.of());
    }
}
