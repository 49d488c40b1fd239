package io.quorumfence.coordinator.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class AgentPollerTest {
    @Test
    void pollsAgainAfterAStatusThatCouldNotBeRead() {
        AgentReport second = new AgentReport.Silent("second", 0, 0);
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Function<AgentAddress, Future<AgentReport>> calls =
                agent -> isFirst.getAndSet(false) ? Future.failedFuture("a bad value") : Future.succeededFuture(second);
        CompletableFuture<AgentReport> reported = new CompletableFuture<>();
        Vertx vertx = Vertx.vertx();
        try {
            new AgentPoller(
                            vertx,
                            calls,
                            new AgentAddress(new CellId("c"), new HostId("h1"), "127.0.0.1", 1),
                            50,
                            50,
                            reported::complete)
                    .start();

            assertThat(reported).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(second);
        } finally {
            vertx.close().await();
        }
    }
}
