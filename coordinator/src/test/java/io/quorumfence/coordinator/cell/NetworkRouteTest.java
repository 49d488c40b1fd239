package io.quorumfence.coordinator.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Waits;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A machine on the networks a and b, whose answers the test gives. */
class NetworkRouteTest {
    private final Vertx vertx = Vertx.vertx();
    private final List<String> asked = new ArrayList<>();
    private final List<Promise<String>> answers = new ArrayList<>();
    private final NetworkRoute route = new NetworkRoute(vertx, List.of("a", "b"), 3_600_000);

    @AfterEach
    void close() {
        Waits.on(vertx.close());
    }

    private Future<String> attempt(String address) {
        asked.add(address);
        answers.add(Promise.promise());
        return answers.get(answers.size() - 1).future();
    }

    @Test
    void aTimeoutIsDeliveredOnTheCallersEventLoop() throws Exception {
        CompletableFuture<List<Boolean>> stayed = new CompletableFuture<>();
        vertx.runOnContext(any -> {
            Thread loop = Thread.currentThread();
            Function<String, Future<Boolean>> silent =
                    address -> Promise.<Boolean>promise().future();
            Future.all(Stream.of(route.read(silent, 0), route.send(silent))
                            .map(call -> call.timeout(200, TimeUnit.MILLISECONDS)
                                    .otherwise(late -> loop.equals(Thread.currentThread())))
                            .toList())
                    .onSuccess(all -> stayed.complete(all.list()));
        });

        assertThat(stayed.get(30, TimeUnit.SECONDS)).containsExactly(true, true);
    }

    @Test
    void whenAReadFindsTheNetworkLostAnUnansweredCallFollowsIt() {
        Future<String> call = route.send(this::attempt);
        Future<String> read = route.read(this::attempt, 0);
        answers.get(1).fail(new TimeoutException());
        answers.get(2).complete("status");
        answers.get(3).complete("done");

        assertThat(List.of(read.result(), call.result())).containsExactly("status", "done");
        var unused = route.send(this::attempt);
        assertThat(asked).containsExactly("a", "a", "b", "b", "b");
    }

    @Test
    void aCallThatMayHaveArrivedIsNotRepeatedAndItsFailureSaysSo() {
        Future<String> call = route.send(this::attempt);
        answers.get(0).fail(new TimeoutException());
        assertThat(asked).containsExactly("a");
        assertThat(call.failed()).isTrue();

        call = route.send(this::attempt);
        answers.get(1).fail(new ConnectException());
        answers.get(2).fail(new TimeoutException());
        assertThat(Answers.mayHaveArrived(call.cause())).isTrue();
    }

    @Test
    void afterACallHasTimedOutReadsDoNotLeadBackToItsNetwork() {
        var unused = route.send(this::attempt);
        answers.get(0).fail(new TimeoutException());
        unused = route.read(this::attempt, 0);
        answers.get(1).complete("status");
        unused = route.send(this::attempt);
        assertThat(asked).containsExactly("a", "b", "b");
    }

    @Test
    void aReadEndsWhenItsClientIsClosedBetweenTwoAttempts() {
        Future<String> read = route.read(
                address -> {
                    if (address.equals("b")) {
                        throw new IllegalStateException("Client is closed");
                    }
                    return attempt(address);
                },
                0);

        answers.get(0).fail("connection closed");

        assertThat(read.cause()).hasMessage("connection closed");
    }

    @Test
    void aSilentNetworkDelaysAReadOnlyByThePatience() {
        NetworkRoute impatient = new NetworkRoute(vertx, List.of("a", "b"), 1);
        Promise<String> read = Promise.promise();
        vertx.runOnContext(now -> impatient
                .read(
                        address -> address.equals("a")
                                ? Promise.<String>promise().future()
                                : Future.succeededFuture(address),
                        0)
                .onComplete(read));
        assertThat(Waits.on(read.future())).isEqualTo("b");
    }
}
