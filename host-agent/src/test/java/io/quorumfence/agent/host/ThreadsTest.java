package io.quorumfence.agent.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ThreadsTest {
    private final Semaphore hung = new Semaphore(0);

    @AfterEach
    void release() {
        hung.release(2);
    }

    @Test
    void aHungTaskDelaysNoOtherUntilAllThreadsAreBusy() throws Exception {
        ThreadPoolExecutor pool = Threads.queueing("disks", 2);
        pool.execute(hung::acquireUninterruptibly);
        assertThat(pool.submit(() -> Thread.currentThread().getName()).get()).isEqualTo("disks");

        pool.execute(hung::acquireUninterruptibly);
        Future<String> waiting = pool.submit(() -> "done");
        assertThat(pool.getLargestPoolSize()).isEqualTo(2);
        hung.release();
        assertThat(waiting.get()).isEqualTo("done");

        pool.shutdown();
        assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }
}
