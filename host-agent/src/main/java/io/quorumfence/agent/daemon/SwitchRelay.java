package io.quorumfence.agent.daemon;

import io.quorumfence.agent.api.ApiCall;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.CellSwitch;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Takes the orders of {@code qf cell disable} and {@code enable}, and passes them on to the peers that lack them. */
final class SwitchRelay {
    static final Duration PAUSE = Duration.ofSeconds(2);

    /** A peer that was reinstalled has forgotten the order. */
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(30);

    private record Confirmed(CellSwitch order, long atNs) {}

    private final Set<HostId> peers;
    private final BiFunction<HostId, CellSwitch, Future<byte[]>> post;
    private final Supplier<CellSwitch.Answer> own;
    private final Consumer<CellSwitch> core;
    private final Map<HostId, Confirmed> confirmed = new ConcurrentHashMap<>();
    private final Set<HostId> called = ConcurrentHashMap.newKeySet();

    /** None of the functions may block. */
    SwitchRelay(
            Set<HostId> peers,
            BiFunction<HostId, CellSwitch, Future<byte[]>> post,
            Supplier<CellSwitch.Answer> own,
            Consumer<CellSwitch> core) {
        this.peers = peers;
        this.post = post;
        this.own = own;
        this.core = core;
    }

    ApiCall<CellSwitch> route() {
        return new ApiCall<>(CellSwitch.CALL, Threads.queueing("cell-switch", 1), order -> {
            take(order);
            return CompletableFuture.completedFuture(own.get());
        });
    }

    private void take(CellSwitch order) {
        if (order.replaces(own.get().order())) {
            core.accept(order);
        }
    }

    /** Sends nothing in a cell that was never disabled. */
    void tick(long nowNs) {
        CellSwitch order = own.get().order();
        for (HostId peer : peers) {
            Confirmed last = confirmed.getOrDefault(peer, new Confirmed(CellSwitch.NONE, nowNs));
            boolean isDue = order.replaces(last.order) || (order.disabled() && nowNs - last.atNs > REPEAT_NS);
            if (isDue && called.add(peer)) {
                post.apply(peer, order).onComplete(answer -> {
                    called.remove(peer);
                    if (answer.succeeded()) {
                        answered(peer, answer.result(), nowNs);
                    }
                });
            }
        }
    }

    private void answered(HostId peer, byte[] answer, long nowNs) {
        try {
            CellSwitch theirs = Messages.readResponse(Messages.parse(answer), CellSwitch.Answer.class)
                    .order();
            confirmed.put(peer, new Confirmed(theirs, nowNs));
            take(theirs);
        } catch (InvalidMessage e) {
            confirmed.remove(peer);
        }
    }
}
