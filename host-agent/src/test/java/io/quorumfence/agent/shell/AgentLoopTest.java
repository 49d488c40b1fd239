package io.quorumfence.agent.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.core.CoreFixture;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgentLoopTest {
    private final Vertx vertx = Vertx.vertx(LoopOptions.small());

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    /** One that lived on and did nothing would lose its lease, and its keeper would reset a healthy host. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @SuppressWarnings("NullAway") // no step comes as far as to look at the state
    void anAgentWhoseStepThrowsEnds(boolean overflow) throws Exception {
        CountDownLatch ended = new CountDownLatch(1);
        AgentLoop loop = new AgentLoop(
                vertx, System::nanoTime, new Broken(overflow), null, null, ended::countDown, Optional::empty);

        loop.offer(new LocalObservation.Leaving());

        assertThat(ended.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void ticksComeWhileTheInboxNeverEmpties() throws Exception {
        CountDownLatch ticks = new CountDownLatch(3);
        AtomicReference<AgentLoop> loop = new AtomicReference<>();
        EventLog flood = new EventLog() {
            @Override
            public CompletionStage<Void> append(List<JournalEvent> events, long nowNs) {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public void ticked(long nowNs) {
                ticks.countDown();
            }

            @Override
            public void observed(Observation observation, long nowNs) {
                if (ticks.getCount() > 0) {
                    Objects.requireNonNull(loop.get()).offer(observation);
                }
            }
        };
        Effectors nothing = new Effectors(any -> {}, any -> {}, any -> {}, any -> {});
        AgentLoop flooded =
                new AgentLoop(vertx, System::nanoTime, flood, CoreFixture.state(), nothing, () -> {}, Optional::empty);
        loop.set(flooded);

        flooded.start(10);
        flooded.offer(new LocalObservation.HookChecked(""));

        assertThat(ticks.await(20, TimeUnit.SECONDS)).isTrue();
    }

    /** FAKE. What a step calls first. */
    private record Broken(boolean overflow) implements EventLog {
        @Override
        public CompletionStage<Void> append(List<JournalEvent> events, long nowNs) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void ticked(long nowNs) {}

        @Override
        public void observed(Observation observation, long nowNs) {
            if (overflow) {
                throw new StackOverflowError();
            }
            throw new IllegalStateException("a bug");
        }
    }
}
