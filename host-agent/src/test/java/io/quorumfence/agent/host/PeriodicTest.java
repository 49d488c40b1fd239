package io.quorumfence.agent.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class PeriodicTest {
    private static final Duration SOON = Duration.ofMillis(1);

    private final Semaphore begun = new Semaphore(0);
    private final Semaphore mayEnd = new Semaphore(0);
    private final AtomicInteger runs = new AtomicInteger();

    private void hang() {
        runs.incrementAndGet();
        begun.release();
        mayEnd.acquireUninterruptibly();
    }

    @Test
    void aJobThatHangsRunsOnceAndDelaysNoOther() throws InterruptedException {
        CountDownLatch others = new CountDownLatch(20);
        try (Periodic hanging = Periodic.every("hanging", SOON, this::hang);
                Periodic other = Periodic.every("other", SOON, others::countDown)) {
            hanging.runNow();
            begun.acquire();
            hanging.runNow();
            other.runAfter(SOON);
            others.await();
            assertThat(runs).hasValue(1);
        } finally {
            mayEnd.release();
        }
    }

    @Test
    void aWishDuringARunIsMetRightAfterIt() throws InterruptedException {
        try (Periodic job = Periodic.every("rare", Duration.ofHours(1), this::hang)) {
            job.runNow();
            begun.acquire();
            job.runNow();
            mayEnd.release(2);
            begun.acquire();
            assertThat(runs).hasValue(2);
        }
    }

    @Test
    void aJobThatThrowsRunsAgain() throws InterruptedException {
        try (Periodic job = Periodic.every("failing", SOON, () -> {
            runs.incrementAndGet();
            begun.release();
            throw new IllegalStateException("expected by the test");
        })) {
            job.runNow();
            begun.acquire(2);
            assertThat(runs).hasValueGreaterThan(1);
        }
    }
}
