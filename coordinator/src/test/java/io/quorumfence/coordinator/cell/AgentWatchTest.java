package io.quorumfence.coordinator.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.model.HostId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class AgentWatchTest {
    @Test
    void pollsAgainAfterAStatusThatCouldNotBeRead() {
        AgentReport second = new AgentReport.Silent("second", 0, 0);
        AtomicBoolean isFirst = new AtomicBoolean(true);
        AgentWatch.Line line = new AgentWatch.Line() {
            @Override
            public Future<AgentReport> read(long waitMs, Consumer<AgentReport> late) {
                return isFirst.getAndSet(false) ? Future.failedFuture("a bad value") : Future.succeededFuture(second);
            }

            @Override
            public AgentWatch.Heard heard() {
                return AgentWatch.Heard.NO_PUSH;
            }
        };
        CompletableFuture<AgentReport> reported = new CompletableFuture<>();
        Vertx vertx = Vertx.vertx();
        try {
            new AgentWatch(vertx, line, new HostId("h1"), 50, 50, reported::complete).start();

            assertThat(reported).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(second);
        } finally {
            vertx.close().await();
        }
    }
}
