package io.quorumfence.agent.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Context;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LeaseLoopsTest {
    private static Thread threadOf(Context context) {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        context.runOnContext(ignored -> thread.complete(Thread.currentThread()));
        return thread.join();
    }

    @Test
    void theCoreAndTheDatagramsHaveALoopEach() {
        LeaseLoops lease = new LeaseLoops();
        lease.warmUp();
        assertThat(threadOf(lease.vertx().getOrCreateContext())).isNotSameAs(threadOf(lease.datagrams));
        lease.vertx().close().await();
    }
}
