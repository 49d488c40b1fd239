package io.quorumfence.agent.api;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.wire.api.StatusParts;
import io.quorumfence.wire.api.StatusPush;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code GET /v1/status}, and pushes it to the callers that wait ({@link StatusPush}). One status is taken at a
 * time, and answers all who asked before it began. Belongs to one event loop, but for {@link #changed}.
 */
final class StatusFeed {
    /** Further callers get their answers at once. */
    private static final int WAITING_MAX = 256;
    /** Joins the changes of a busy core. */
    private static final long JOIN_NS = TimeUnit.MILLISECONDS.toNanos(25);

    private record Asker(
            RoutingContext request,
            @Nullable String seen,
            @Nullable String parts,
            long arrivedNs,
            long waitNs) {}

    private record Taken(String tag, Map<Asker, Buffer> bodies) {}

    private final Context context;
    private final Executor worker;
    private final TaggedStatus status;
    private final List<Asker> waiting = new ArrayList<>();
    private final AtomicBoolean hasChanged = new AtomicBoolean();
    private String tag = "";
    private boolean isTaking;
    private long takenNs = System.nanoTime() - JOIN_NS;
    private long timer = -1;

    StatusFeed(Context context, Executor worker, TaggedStatus status) {
        this.context = context;
        this.worker = worker;
        this.status = status;
    }

    void serve(RoutingContext request) {
        HttpServerRequest http = request.request();
        long waitMs = StatusPush.ms(
                http.getHeader(StatusPush.WAIT_MS), waiting.size() < WAITING_MAX ? StatusPush.WAIT_MAX_MS : 0);
        waiting.add(new Asker(
                request,
                http.getHeader(StatusPush.SEEN),
                http.getHeader(StatusParts.HEADER),
                System.nanoTime(),
                TimeUnit.MILLISECONDS.toNanos(waitMs)));
        schedule();
    }

    /** The status may have changed. Any thread; does not block. A change that is not told shows at a wait's end. */
    void changed() {
        if (!hasChanged.getAndSet(true)) {
            context.runOnContext(any -> schedule());
        }
    }

    private void schedule() {
        if (isTaking || waiting.isEmpty()) {
            return;
        }
        long nowNs = System.nanoTime();
        long inNs = hasChanged.get() ? takenNs + JOIN_NS - nowNs : Long.MAX_VALUE;
        for (Asker asker : waiting) {
            inNs = Math.min(inNs, tag.equals(asker.seen) ? asker.arrivedNs + asker.waitNs - nowNs : 0);
        }
        context.owner().cancelTimer(timer);
        if (inNs <= 0) {
            take();
        } else {
            timer = context.owner().setTimer(TimeUnit.NANOSECONDS.toMillis(inNs) + 1, fired -> take());
        }
    }

    private void take() {
        isTaking = true;
        hasChanged.set(false);
        // A caller counts the status as newer than its request, so one that arrives from now on waits for the next.
        List<Asker> askers = List.copyOf(waiting);
        long begunNs = System.nanoTime();
        Threads.call(worker, context, () -> bodies(askers, begunNs)).onComplete(taken -> {
            isTaking = false;
            takenNs = System.nanoTime();
            if (taken.succeeded()) {
                tag = taken.result().tag;
                waiting.removeIf(taken.result().bodies::containsKey);
                taken.result().bodies.forEach((asker, body) -> send(asker, body, begunNs));
            } else {
                waiting.removeAll(askers);
                askers.forEach(asker -> asker.request.fail(taken.cause()));
            }
            schedule();
        });
    }

    /** Half a wait is enough for a sign of life. So all callers fall into step, and one status serves them. */
    private Taken bodies(List<Asker> askers, long begunNs) {
        String now = status.take();
        Map<Asker, Buffer> bodies = new HashMap<>();
        for (Asker asker : askers) {
            if (!now.equals(asker.seen)) {
                bodies.put(asker, status.json(asker.parts));
            } else if (2 * (begunNs - asker.arrivedNs) >= asker.waitNs) {
                bodies.put(asker, status.times());
            }
        }
        return new Taken(now, bodies);
    }

    private void send(Asker asker, Buffer body, long begunNs) {
        asker.request
                .response()
                .putHeader("Content-Type", tag.equals(asker.seen) ? "text/plain" : Answer.JSON)
                .putHeader("Cache-Control", "no-store")
                .putHeader(StatusPush.TAG, tag)
                .putHeader(StatusPush.HELD_MS, Long.toString(TimeUnit.NANOSECONDS.toMillis(begunNs - asker.arrivedNs)))
                .end(body);
    }
}
