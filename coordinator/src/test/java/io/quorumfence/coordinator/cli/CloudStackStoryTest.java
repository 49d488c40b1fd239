package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.app.Coordinator;
import io.quorumfence.coordinator.cell.AgentLimits;
import io.quorumfence.coordinator.cloudstack.RealReplies;
import io.quorumfence.coordinator.config.CloudStackSettings;
import io.quorumfence.coordinator.config.CoordinatorConfig;
import io.quorumfence.coordinator.fake.FakeAgent;
import io.quorumfence.coordinator.fake.FakeCell;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.testkit.Extended;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator reads while CloudStack fails to restart a dead host's VM. */
@Extended
class CloudStackStoryTest {
    private static final String REASON = "CloudStack failed to start it: error 530: No capacity.";

    private final QfRun qf = new QfRun();
    private final RealReplies server = new RealReplies();
    private final List<String> alerts = new CopyOnWriteArrayList<>();

    @Test
    void aVmIsShownAsDownWithItsReasonUntilItsOwnerStopsIt(@TempDir Path directory) {
        try (Rig rig = new Rig(directory);
                Coordinator coordinator = start(rig)) {
            VmId other = new VmId(new UUID(1, 1));
            rig.cell.run("h1", RealReplies.VM);
            rig.cell.run("h1", other);
            rig.cell.names.put(RealReplies.VM, "i-1-1-VM");
            awaitStatus(coordinator, "2 VMs are running");
            rig.cell.powerLoss("h1");
            awaitStatus(coordinator, "h1 failed");
            rig.cell.provenByTime("h1", "h2");
            rig.cell.run("h2", other);

            Waits.until("an agent gets the alert", () -> !alerts.isEmpty());
            assertThat(alerts.get(0)).contains("recovery-blocked", "CloudStack has not restarted i-1-1-VM");
            awaitStatus(coordinator, "1 VM moved, 1 is down.");
            assertThat(qf.out).contains("i-1-1-VM (was on h1): " + REASON);
            assertThat(run(coordinator, "cloudstack")).isEqualTo(1);
            assertThat(qf.out).contains("FAIL  i-1-1-VM is down. " + REASON).containsOnlyOnce("calling start");
            run(coordinator, "explain", "vm", "i-1-1-VM");
            assertThat(qf.out).contains(REASON);

            server.laterEvents.add(
                    JsonObject.of("type", "VM.STOP", "username", "owner", "created", "2026-12-28T12:17:00+0000"));
            awaitStatus(coordinator, "1 VM moved.");
            assertThat(run(coordinator, "cloudstack")).as(qf.out).isZero();
        }
    }

    @Test
    void anAgentHearsWhichOfItsVmsWithAFailedDiskCloudStackWouldRestart(@TempDir Path directory) {
        List<JsonObject> words = new CopyOnWriteArrayList<>();
        server.isBeforeFailure = true;
        try (Rig rig = new Rig(directory)) {
            VmId unknown = new VmId(new UUID(1, 1));
            JsonArray failed = new JsonArray();
            for (VmId vm : List.of(RealReplies.VM, unknown)) {
                rig.cell.run("h1", vm);
                failed.add(JsonObject.of("vm", vm.toString()));
            }
            FakeAgent agent = rig.cell.agent("h1");
            agent.statusEdit = status -> status.put(
                    "alerts", JsonArray.of(JsonObject.of("code", "vm-disk-failed", "host", "h1", "vms", failed)));
            agent.calls.put(RecoveryCalls.DESTINATIONS.path(), body -> {
                words.add(body);
                return Optional.of(new JsonObject());
            });
            try (Coordinator unused = start(rig)) {
                Waits.until("the agent hears of a destination", () -> !words.isEmpty());
            }

            assertThat(words.get(0).encode())
                    .contains(RealReplies.VM.toString())
                    .doesNotContain(unknown.toString());
        }
    }

    private int run(Coordinator coordinator, String... words) {
        return qf.run(Map.of("QF_COORDINATOR", Rig.url(coordinator)), words);
    }

    private void awaitStatus(Coordinator coordinator, String text) {
        Waits.until(text, () -> {
            run(coordinator, "status");
            return qf.out.contains(text);
        });
    }

    private Coordinator start(Rig rig) {
        for (FakeAgent agent : rig.cell.agents()) {
            agent.pages.put("/v1/hook", JsonObject.of("enforces", true));
            agent.calls.put(RecoveryCalls.RAISE.path(), body -> {
                alerts.add(body.encode());
                return Optional.of(new JsonObject());
            });
        }
        int port = Waits.on(rig.vertx
                        .createHttpServer()
                        .requestHandler(request -> request.setExpectMultipart(true)
                                .endHandler(end -> {
                                    Map<String, String> query = new HashMap<>();
                                    request.formAttributes().forEach(query::put);
                                    request.response()
                                            .end(server.send(request.getFormAttribute("command"), query)
                                                    .result()
                                                    .encode());
                                }))
                        .listen(0, "127.0.0.1"))
                .actualPort();
        List<URI> urls = List.of(URI.create("http://127.0.0.1:" + port + "/client/api"));
        CoordinatorConfig plain = rig.config("cloud.db");
        return Coordinator.start(
                new CoordinatorConfig(
                        plain.listen(),
                        plain.cells(),
                        plain.siblingsRequired(),
                        plain.tls(),
                        plain.history(),
                        plain.permitTtl(),
                        plain.throttle(),
                        plain.polling(),
                        new AgentLimits(2_000, 10_000, 10_000, 16),
                        plain.access(),
                        plain.recovery(),
                        Map.of(FakeCell.CELL, new CloudStackSettings(urls, "api", "secret", null, false)),
                        Map.of()),
                Optional.empty());
    }
}
