package io.quorumfence.coordinator.cell;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Chooses on which of a machine's networks the coordinator calls it. Reads find out which networks work, and all other
 * calls follow them. Belongs to one event loop.
 */
public final class NetworkRoute {
    private static final long RETURN_NS = TimeUnit.SECONDS.toNanos(10);

    /** A network that loses only large packets passes every read, so each return to it costs a call. */
    private static final long AVOID_NS = TimeUnit.MINUTES.toNanos(5);

    private final Vertx vertx;
    private final List<String> addresses;
    private final long patienceMs;
    private final Set<Call<?>> unanswered = new HashSet<>();
    private int current;
    private long firstTriedNs;
    private long latestMs;

    /**
     * @param addresses the preferred one first
     * @param patienceMs how long a read waits for one address before it also tries the next. A machine that has
     *     answered slowly gets up to twice that, so that it is not asked twice each time
     */
    public NetworkRoute(Vertx vertx, List<String> addresses, long patienceMs) {
        this.vertx = vertx;
        this.addresses = List.copyOf(addresses);
        this.patienceMs = patienceMs;
    }

    /**
     * For a request that changes nothing. The first answer counts.
     *
     * @param attempt asks one address; it must end by itself, and fail only without an answer
     * @param waitMs how long the machine may keep the request before it answers
     */
    public <T> Future<T> read(Function<String, Future<T>> attempt, long waitMs) {
        boolean triesFirst = current != 0 && System.nanoTime() - firstTriedNs >= RETURN_NS;
        Call<T> call = new Call<>(attempt);
        call.hedge(triesFirst ? 0 : current, Math.min(2 * patienceMs, Math.max(patienceMs, 2 * latestMs)), waitMs);
        return onThisContext(call.result.future());
    }

    /**
     * For a request that may be repeated, but should not be without need. It goes to a further address only if it
     * could not be sent, or if a read has found meanwhile that its network has failed.
     */
    <T> Future<T> send(Function<String, Future<T>> attempt) {
        Call<T> call = new Call<>(attempt);
        unanswered.add(call);
        call.send(current);
        return onThisContext(call.result.future().andThen(done -> unanswered.remove(call)));
    }

    /** A future without a context times out on a thread of Netty's, and its caller would go on there. */
    private static <T> Future<T> onThisContext(Future<T> result) {
        Context context = Vertx.currentContext();
        return context == null ? result : Future.fromCompletionStage(result.toCompletionStage(), context);
    }

    /** One request, and its attempts by the position of their address. */
    private final class Call<T> {
        private final Promise<T> result = Promise.promise();
        private final Function<String, Future<T>> attempt;
        private final Map<Integer, Future<T>> attempts = new LinkedHashMap<>();

        Call(Function<String, Future<T>> attempt) {
            this.attempt = attempt;
        }

        void hedge(int position, long afterMs, long waitMs) {
            long startNs = System.nanoTime();
            firstTriedNs = position == 0 ? startNs : firstTriedNs;
            Future<T> tried = start(position);
            LongSupplier leftMs = () -> waitMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            Runnable next = () -> untried()
                    .filter(any -> !result.future().isComplete())
                    .ifPresent(other -> hedge(other, afterMs, Math.max(0, leftMs.getAsLong())));
            long timer = untried().isEmpty() ? -1 : vertx.setTimer(waitMs + afterMs, fired -> next.run());
            tried.onComplete(done -> {
                if (vertx.cancelTimer(timer) && done.failed()) {
                    next.run();
                }
                latestMs = done.succeeded() ? Math.max(0, -leftMs.getAsLong()) : latestMs;
                learn();
                settle();
            });
        }

        void send(int position) {
            if (!attempts.containsKey(position)) {
                start(position).onComplete(done -> {
                    if (done.cause() instanceof TimeoutException && position == current) {
                        current = (position + 1) % addresses.size();
                        firstTriedNs = System.nanoTime() + AVOID_NS;
                    }
                    if (done.failed()
                            && !Answers.mayHaveArrived(done.cause())
                            && !result.future().isComplete()) {
                        untried().ifPresent(this::send);
                    }
                    settle();
                });
            }
        }

        private Future<T> start(int position) {
            Future<T> tried;
            try {
                tried = attempt.apply(addresses.get(position));
            } catch (IllegalStateException clientIsClosed) {
                tried = Future.failedFuture(clientIsClosed); // closing it has failed the attempt before this one
            }
            attempts.put(position, tried);
            return tried;
        }

        private Optional<Integer> untried() {
            return IntStream.concat(IntStream.of(current), IntStream.range(0, addresses.size()))
                    .boxed()
                    .filter(position -> !attempts.containsKey(position))
                    .findFirst();
        }

        /** A slow answer is no reason to leave a network, because that repeats the unanswered requests. */
        private void learn() {
            Optional<Integer> best = attempts.entrySet().stream()
                    .filter(one -> one.getValue().succeeded())
                    .map(Map.Entry::getKey)
                    .min(Integer::compare);
            boolean isLost =
                    attempts.containsKey(current) && attempts.get(current).failed();
            if (best.isPresent() && (isLost || best.get() == 0)) {
                current = best.get();
                if (isLost) {
                    List.copyOf(unanswered).forEach(call -> call.send(current));
                }
            }
        }

        /** Of several failures, one counts after which the request may have arrived. */
        private void settle() {
            attempts.values().stream()
                    .filter(Future::succeeded)
                    .findFirst()
                    .ifPresent(answered -> result.tryComplete(answered.result()));
            if (attempts.values().stream().allMatch(Future::failed)) {
                List<Throwable> causes =
                        attempts.values().stream().map(Future::cause).toList();
                result.tryFail(causes.stream()
                        .filter(Answers::mayHaveArrived)
                        .findFirst()
                        .orElse(causes.get(0)));
            }
        }
    }
}
