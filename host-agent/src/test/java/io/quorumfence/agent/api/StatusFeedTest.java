package io.quorumfence.agent.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.wire.api.StatusPush;
import io.quorumfence.wire.api.StatusTimes;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.client.HttpResponse;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class StatusFeedTest {
    @RegisterExtension
    final ApiBench bench = new ApiBench();

    private static HttpResponse<Buffer> answer(Future<HttpResponse<Buffer>> call) throws Exception {
        return call.await(20, TimeUnit.SECONDS);
    }

    private String tag() throws Exception {
        return String.valueOf(bench.get("coordinator", "/v1/status").header(StatusPush.TAG));
    }

    @Test
    void anUnchangedStatusIsAnsweredWithItsPresentTimesAfterTheWait() throws Exception {
        String tag = tag();
        bench.status = () -> Statuses.of("JOINED", 1_234);

        HttpResponse<Buffer> sign = answer(bench.awaitStatus(tag, 200));

        assertThat(sign.getHeader(StatusPush.TAG)).isEqualTo(tag);
        assertThat(Long.parseLong(sign.getHeader(StatusPush.HELD_MS))).isGreaterThanOrEqualTo(100);
        assertThat(StatusTimes.with(Statuses.idle(), sign.bodyAsString())).isEqualTo(Statuses.of("JOINED", 1_234));
    }

    @Test
    void aChangeIsPushedBeforeTheWaitIsOver() throws Exception {
        String tag = tag();
        Future<HttpResponse<Buffer>> waiting = bench.awaitStatus(tag, StatusPush.WAIT_MAX_MS);
        answer(bench.awaitStatus(tag, 100));
        assertThat(waiting.isComplete()).isFalse();

        bench.status = () -> Statuses.of("LATCHED", 0);
        bench.api().statusMayHaveChanged();

        assertThat(answer(waiting).bodyAsJsonObject().getString("phase")).isEqualTo("LATCHED");
        assertThat(answer(waiting).getHeader(StatusPush.TAG)).isNotEqualTo(tag);
    }

    @Test
    void theTagOfAnotherProcessGetsTheWholeStatusAtOnce() throws Exception {
        String tag = tag();
        bench.shortenDeadline();
        tag();

        assertThat(answer(bench.awaitStatus(tag, StatusPush.WAIT_MAX_MS))
                        .bodyAsJsonObject()
                        .getString("host"))
                .isEqualTo("h1");
    }

    @Test
    void aCallerNeverGetsAStatusThatWasBegunBeforeItAsked() throws Exception {
        AtomicLong taken = new AtomicLong();
        CountDownLatch begun = new CountDownLatch(1);
        Semaphore ends = new Semaphore(0);
        bench.status = () -> {
            long number = taken.incrementAndGet();
            begun.countDown();
            ends.acquireUninterruptibly();
            return Statuses.of("JOINED", number);
        };
        Future<HttpResponse<Buffer>> first = bench.awaitStatus("none", 0);
        assertThat(begun.await(20, TimeUnit.SECONDS)).isTrue();
        bench.get("coordinator", "/health");
        Future<HttpResponse<Buffer>> second = bench.awaitStatus("none", 0);
        bench.get("coordinator", "/health");
        ends.release(2);

        assertThat(remainingMs(first)).isEqualTo(1);
        assertThat(remainingMs(second)).isEqualTo(2);
    }

    private static long remainingMs(Future<HttpResponse<Buffer>> call) throws Exception {
        return answer(call).bodyAsJsonObject().getJsonObject("lease").getLong("remainingMs");
    }
}
