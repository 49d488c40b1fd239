package io.quorumfence.coordinator.cloudstack;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumfence.coordinator.cell.AgentCalls;
import io.quorumfence.coordinator.cloudstack.core.CloudStackPlanner;
import io.quorumfence.coordinator.config.CoordinatorConfig;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.gate.core.GateState;
import io.quorumfence.coordinator.history.History;
import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls;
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
    private static final long CALL_MS = 2_000;

    private CloudStackLoops() {}

    /** Gives each cell's checks. The loops end with the gate. */
    public static Map<CellId, CloudStackChecks> startAll(
            Vertx vertx,
            GateLoop gate,
            AgentCalls agents,
            CoordinatorConfig config,
            History history,
            MeterRegistry meters) {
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
            vertx.setPeriodic(RecoveryCalls.Destinations.PERIOD.toMillis(), id -> {
                if (!gate.isStopped()) {
                    checked.destinations()
                            .forEach(word -> gate.address(cell, word.agent())
                                    .ifPresent(agent -> agents.post(
                                                    agent, RecoveryCalls.DESTINATIONS, word.destinations(), CALL_MS)
                                            .onFailure(cause -> LOG.debug(
                                                    "cloudstack host={} took no destinations", word.agent(), cause))));
                }
            });
            Gauge.builder("quorumfence_cloudstack_ready", () -> isReady.get() ? 1 : 0)
                    .description("1 while CloudStack answers and every host enforces the hook")
                    .tag("cell", cell.value())
                    .register(meters);
        });
        return checks;
    }

    private record InCoordinator(CellId cell, GateLoop loop, History history) implements CloudStackLoop.Surroundings {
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
            return loop.calls()
                    .page(loop.address(cell, host).orElseThrow(), "/v1/hook")
                    .map(reply -> Optional.ofNullable(reply.body()));
        }

        @Override
        public void record(HostId host, @Nullable VmId vm, String text) {
            LOG.info("cloudstack cell={} host={}{} {}", cell, host, vm == null ? "" : " vm=" + vm, text);
            history.add(cell, new CellEvent("cloudstack", host, vm, text, List.of()), System.currentTimeMillis());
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
