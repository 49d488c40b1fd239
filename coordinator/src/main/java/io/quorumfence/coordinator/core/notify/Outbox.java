package io.quorumfence.coordinator.core.notify;

import io.quorumfence.coordinator.view.Notifications.ReceiverState;
import java.util.concurrent.TimeUnit;

/**
 * One coordinator's attempts to reach one receiver. The coordinator with the lowest turn sends, and takes the highest
 * turn when it fails. So each gets to try, and no two try at once: only the sender raises its turn.
 */
final class Outbox {
    private static final long PAUSE_MIN_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long PAUSE_MAX_NS = TimeUnit.SECONDS.toNanos(30);

    private final String receiver;
    private long turn;
    private long triedMs;
    private String trouble = "";
    private long highestTurn;
    private long latestTryMs;
    private long pauseNs;
    private long notBeforeNs = Long.MIN_VALUE;

    Outbox(String receiver) {
        this.receiver = receiver;
    }

    ReceiverState state() {
        return new ReceiverState(receiver, turn, triedMs, trouble);
    }

    /** @param isReady until then this coordinator stays behind all others */
    void heard(ReceiverState other, boolean isReady) {
        highestTurn = Math.max(highestTurn, other.turn());
        latestTryMs = Math.max(latestTryMs, other.triedMs());
        if (!isReady) {
            turn = highestTurn;
        }
        if (other.trouble().isEmpty() && other.triedMs() > triedMs) {
            trouble = "";
        }
    }

    boolean isFree(long nowNs) {
        return nowNs >= notBeforeNs;
    }

    void begin() {
        notBeforeNs = Long.MAX_VALUE;
    }

    void end(boolean accepted, long nowNs) {
        pauseNs = accepted ? 0 : Math.min(PAUSE_MAX_NS, Math.max(PAUSE_MIN_NS, 2 * pauseNs));
        notBeforeNs = nowNs + pauseNs;
        if (!accepted) {
            turn = ++highestTurn;
        }
    }

    void tried(String found, long wallMs) {
        trouble = found;
        latestTryMs = Math.max(wallMs, latestTryMs + 1);
        triedMs = latestTryMs;
    }
}
