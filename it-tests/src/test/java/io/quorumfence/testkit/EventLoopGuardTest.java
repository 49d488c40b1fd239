package io.quorumfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class EventLoopGuardTest {
    @RegisterExtension
    final EventLoopGuard loops = new EventLoopGuard();

    @Test
    void namesThePlaceThatHeldTheEventLoop() throws Exception {
        // The checker can still report the task after the test has ended, so the registered guard must not see it.
        EventLoopGuard guard = new EventLoopGuard();
        guard.watch(loops.vertx());

        await(onLoop(() -> holdForNs(TimeUnit.MILLISECONDS.toNanos(400))));

        assertThat(guard.hits()).isNotEmpty().allSatisfy(hit -> assertThat(hit).contains("vert.x-eventloop-thread"));
        assertThat(String.join("\n", guard.hits())).contains("EventLoopGuardTest.holdForNs");
        assertThatThrownBy(guard::failIfHeld).hasMessageContaining("event loop held for more than");
    }

    @Test
    void letsWorkersBlock() throws Exception {
        await(loops.vertx().executeBlocking(() -> {
            holdForNs(TimeUnit.MILLISECONDS.toNanos(400));
            return "done";
        }));

        assertThat(loops.hits()).isEmpty();
    }

    private Future<Void> onLoop(Runnable work) {
        Promise<Void> done = Promise.promise();
        loops.vertx().runOnContext(ignored -> {
            work.run();
            done.complete();
        });
        return done.future();
    }

    private static void holdForNs(long lengthNs) {
        long endNs = System.nanoTime() + lengthNs;
        while (System.nanoTime() - endNs < 0) {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
    }

    private static void await(Future<?> future) throws Exception {
        future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
}
