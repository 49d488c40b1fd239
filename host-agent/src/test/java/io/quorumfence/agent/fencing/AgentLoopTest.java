package io.quorumfence.agent.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.fencing.core.CoreFixture;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.agent.host.EventLoops;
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
    private final Vertx vertx = Vertx.vertx(EventLoops.options(1));
    private static final Effectors NOTHING = new Effectors(any -> {}, any -> {}, any -> {}, any -> {});

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    /** One that lived on and did nothing would lose its lease, and its keeper would reset a healthy host. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAgentWhoseStepThrowsEnds(boolean overflow) throws Exception {
        CountDownLatch ended = new CountDownLatch(1);
        AgentLoop loop = new AgentLoop(
                vertx,
                System::nanoTime,
                new Broken(overflow),
                CoreFixture.state(),
                NOTHING,
                ended::countDown,
                Optional::empty);

        loop.offer(new LocalObservation.Leaving());

        assertThat(ended.await(30, TimeUnit.SECONDS)).isTrue();
        assertThatThrownBy(loop.status(null)::join).hasRootCauseMessage("a step has failed");
    }

    @Test
    void aViewStaysAsItWasAndTheStatusShowsTheStepsBeforeIt() {
        EventLog silent = new EventLog() {
            @Override
            public CompletionStage<Void> append(List<JournalEvent> events, long nowNs) {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public void ticked(long nowNs) {}

            @Override
            public void observed(Observation observation, long nowNs) {}
        };
        AgentLoop loop =
                new AgentLoop(vertx, System::nanoTime, silent, CoreFixture.state(), NOTHING, () -> {}, Optional::empty);
        CoreView before = loop.view();

        loop.offer(new LocalObservation.HookChecked("libvirt does not call the hook"));

        assertThat(loop.status(null).join().message().alerts())
                .anyMatch(alert -> "libvirt does not call the hook".equals(alert.text()));
        assertThat(loop.view().alerts()).anyMatch(alert -> "libvirt does not call the hook".equals(alert.text()));
        assertThat(before.alerts()).isEmpty();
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
        AgentLoop flooded =
                new AgentLoop(vertx, System::nanoTime, flood, CoreFixture.state(), NOTHING, () -> {}, Optional::empty);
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
