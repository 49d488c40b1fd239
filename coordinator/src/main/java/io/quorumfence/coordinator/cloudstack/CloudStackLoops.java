package io.quorumfence.coordinator.cloudstack;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumfence.coordinator.agents.PageAnswer;
import io.quorumfence.coordinator.config.CoordinatorConfig;
import io.quorumfence.coordinator.core.GateState;
import io.quorumfence.coordinator.core.cloudstack.CloudStackPlanner;
import io.quorumfence.coordinator.shell.GateLoop;
import io.quorumfence.coordinator.store.EventLog;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a loop for each cell that has a {@code cloudstack} section, on the gate's event loop. */
public final class CloudStackLoops {
    private static final Logger LOG = LoggerFactory.getLogger(CloudStackLoops.class);

    private CloudStackLoops() {}

    /** Gives each cell's checks. The loops end with the gate. */
    public static Map<CellId, CloudStackChecks> startAll(
            Vertx vertx, GateLoop gate, CoordinatorConfig config, EventLog history, MeterRegistry meters) {
        Map<CellId, CloudStackChecks> checks = new LinkedHashMap<>();
        config.cloudStack().forEach((cell, settings) -> {
            BiPredicate<HostId, String> isNamed = (host, name) -> gate.address(cell, host)
                    .filter(agent -> agent.isNamed(name))
                    .isPresent();
            CloudStackPlanner planner = new CloudStackPlanner(cell, settings.dryRun(), isNamed);
            ManagementLink link = new HttpManagementLink(vertx, settings);
            CloudStackLoop loop = new CloudStackLoop(planner, link, new InCoordinator(cell, gate, history));
            CloudStackChecks checked =
                    new CloudStackChecks(cell, gate, planner, isNamed, new ManagementApi(link), loop);
            checks.put(cell, checked);
            AtomicBoolean isReady = new AtomicBoolean();
            vertx.setPeriodic(CloudStackLoop.TICK_MS, id -> {
                if (!gate.isStopped()) {
                    loop.tick();
                    checked.tick();
                    isReady.set(planner.obstacle(gate.state(), gate.nowNs()).isEmpty());
                }
            });
            Gauge.builder("quorumfence_cloudstack_ready", () -> isReady.get() ? 1 : 0)
                    .description("1 while CloudStack answers and every host enforces the hook")
                    .tag("cell", cell.value())
                    .register(meters);
        });
        return checks;
    }

    private record InCoordinator(CellId cell, GateLoop loop, EventLog history) implements CloudStackLoop.Surroundings {
        @Override
        public GateState gate() {
            return loop.state();
        }

        @Override
        public long nowNs() {
            return loop.nowNs();
        }

        @Override
        public Future<Optional<JsonObject>> hookPage(HostId host) {
            return loop.page(loop.address(cell, host).orElseThrow(), "/v1/hook").map(PageAnswer::page);
        }

        @Override
        public void record(HostId host, @Nullable VmId vm, String text) {
            LOG.info("cloudstack cell={} host={}{} {}", cell, host, vm == null ? "" : " vm=" + vm, text);
            history.add(cell, new EventLog.Event("cloudstack", host, vm, text, List.of()), System.currentTimeMillis());
        }

        @Override
        public void troubled(String reason) {
            if (reason.isEmpty()) {
                LOG.info("cloudstack cell={} answers again", cell);
            } else {
                LOG.warn("cloudstack cell={} cannot be read, and is told nothing until it can: {}", cell, reason);
            }
        }
    }
}
