package io.quorumfence.coordinator.notify.core;

import io.quorumfence.coordinator.notify.core.Notifier.Result;
import io.quorumfence.coordinator.notify.core.Notifier.Send;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notifications.ReceiverState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Schedules this coordinator's attempts to reach one receiver. Each coordinator has a number, its turn, and only the
 * lowest sends. A sender that fails takes the highest number, so the coordinators try one after the other.
 */
final class Outbox {
    private static final long PAUSE_MIN_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long PAUSE_MAX_NS = TimeUnit.SECONDS.toNanos(30);

    /** A receiver cannot silence the cell for longer with Retry-After. */
    private static final long WAIT_MAX_NS = TimeUnit.MINUTES.toNanos(10);

    private static final long PASSED_PAUSE_NS = TimeUnit.HOURS.toNanos(1);
    private static final long DEFERRED_PAUSE_NS = TimeUnit.MINUTES.toNanos(1);

    /** With doubling pauses, these take about 17 hours. */
    private static final int DEFERRED_ATTEMPTS = 10;

    private record Refused(long pauseNs, long dueNs) {}

    private record Deferred(Send send, int attempts, long dueNs) {}

    final ReceiverProbe probe = new ReceiverProbe();

    private final String receiver;

    /** By the message's id. */
    private final Map<String, Refused> refused = new HashMap<>();

    /** By topic, so that no address gets an old message after a newer one. */
    private final Map<String, Deferred> deferred = new TreeMap<>();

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
        return new ReceiverState(receiver, turn, triedMs, trouble, probe.trouble());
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

    /** The oldest message that the receiver has not refused; else a refused one whose pause is over. */
    Optional<Send> next(NoticeLog log, long nowNs) {
        return log.next(receiver, notice -> !refused.containsKey(notice.id()))
                .or(() -> log.next(receiver, notice -> Objects.requireNonNull(refused.get(notice.id())).dueNs <= nowNs))
                .map(notice -> new Send(receiver, List.of(notice), false));
    }

    /** Only this coordinator knows which addresses were deferred, so it needs no turn. */
    Optional<Send> deferred(long nowNs) {
        return deferred.values().stream()
                .filter(retry -> retry.dueNs <= nowNs)
                .map(Deferred::send)
                .findFirst();
    }

    void end(Send send, Result result, NoticeLog log, long wallMs, long nowNs) {
        boolean isRefused =
                result.retry().isRefused() && !send.isRefresh() && send.only().isEmpty();
        if (isRefused && noteRefusal(send.notices().get(0), log, nowNs)) {
            notBeforeNs = nowNs;
            return;
        }
        if (!send.isRefresh() && (result.accepted() || !send.only().isEmpty())) {
            defer(send, result.accepted() ? result.retry().deferred() : send.only(), nowNs);
        }
        long askedNs = Math.min(
                WAIT_MAX_NS, TimeUnit.MILLISECONDS.toNanos(result.retry().waitMs()));
        pauseNs = result.accepted() ? 0 : longer(isRefused ? 0 : pauseNs);
        notBeforeNs = nowNs + Math.max(pauseNs, askedNs);
        // The next coordinator would not know of the pause that the receiver has asked for.
        if (!result.accepted() && askedNs == 0) {
            turn = ++highestTurn;
        }
        tried(result, wallMs);
    }

    /** Returns true if the receiver works and only this message is at fault, which then raises no alert. */
    private boolean noteRefusal(Notice notice, NoticeLog log, long nowNs) {
        refused.keySet().retainAll(log.all().stream().map(Notice::id).toList());
        boolean isPassed = log.isPassed(notice, receiver);
        long nextNs = isPassed ? PASSED_PAUSE_NS : longer(refused.getOrDefault(notice.id(), new Refused(0, 0)).pauseNs);
        refused.put(notice.id(), new Refused(nextNs, nowNs + nextNs));
        return isPassed;
    }

    private void defer(Send send, List<String> addresses, long nowNs) {
        String topic = send.notices().get(0).topic().key();
        Deferred before = deferred.remove(topic);
        int attempts = before == null || send.only().isEmpty() ? 0 : before.attempts + 1;
        if (!addresses.isEmpty() && attempts < DEFERRED_ATTEMPTS) {
            deferred.put(
                    topic,
                    new Deferred(
                            new Send(receiver, send.notices(), false, addresses),
                            attempts,
                            nowNs + (DEFERRED_PAUSE_NS << attempts)));
        }
    }

    private static long longer(long lastNs) {
        return Math.min(PAUSE_MAX_NS, Math.max(PAUSE_MIN_NS, 2 * lastNs));
    }

    void tried(Result result, long wallMs) {
        trouble = result.trouble();
        latestTryMs = Math.max(wallMs, latestTryMs + 1);
        triedMs = latestTryMs;
        if (result.accepted()) {
            probe.succeeded();
        }
    }
}
