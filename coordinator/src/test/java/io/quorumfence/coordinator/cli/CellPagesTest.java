package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.FakeAgent;
import io.quorumfence.coordinator.fake.Rig;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code qf hook status} and {@code qf power status} through a real coordinator. */
class CellPagesTest {
    private static final String VM = "11111111-2222-3333-4444-555555555555";

    @TempDir
    Path directory;

    private Rig rig;
    private final QfRun qf = new QfRun();

    @BeforeEach
    void aCell() {
        rig = new Rig(directory);
        agents().forEach(agent -> hook(agent, "enforce", ""));
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private List<FakeAgent> agents() {
        return List.copyOf(rig.cell.agents());
    }

    private static void hook(FakeAgent agent, String mode, String trouble) {
        agent.pages.put(
                "/v1/hook",
                new JsonObject()
                        .put("v", 1)
                        .put("mode", mode)
                        .put("enforces", mode.equals("enforce") && trouble.isEmpty())
                        .put("trouble", trouble)
                        .put("allowed", 4)
                        .put("refused", 0)
                        .put("refusals", new JsonArray()));
    }

    private int run(String... args) {
        return qf.run(Map.of("QF_COORDINATOR", rig.url()), args);
    }

    @Test
    void thePromiseIsInForceOnceEveryHostEnforces() {
        assertThat(run("hook", "status")).as(qf.err).isEqualTo(Exit.OK);
        assertThat(qf.out).contains("IN FORCE: every host of");

        hook(agents().get(1), "warn", "");
        assertThat(run("hook", "status")).isEqualTo(Exit.DEGRADED);
        assertThat(qf.out).contains("NOT in force", "on " + agents().get(1).host());

        hook(agents().get(1), "enforce", "libvirt has no hook of ours below /etc/libvirt/hooks");
        assertThat(run("hook", "status")).isEqualTo(Exit.DEGRADED);
        assertThat(qf.out).contains("libvirt has no hook of ours");
    }

    @Test
    void aHostThatDoesNotTellIsNotTakenForOneThatEnforces() {
        agents().get(0).pages.clear();
        agents().get(0).override =
                request -> request.response().setStatusCode(404).end();
        assertThat(run("hook", "status")).isEqualTo(Exit.DEGRADED);
        assertThat(qf.out).contains("its agent is too old to tell", "NOT in force");

        agents().get(0).close();
        assertThat(run("hook", "status")).isEqualTo(Exit.DEGRADED);
        assertThat(qf.out).contains("NOT in force");
    }

    @Test
    void lateRefusalsAreNamedWithVmAndReason() {
        JsonObject refusal = new JsonObject()
                .put("vm", VM)
                .put("why", "permit-exists: permit 7 for host h2")
                .put("agoMs", 3_000);
        agents().get(0)
                .pages
                .computeIfPresent(
                        "/v1/hook", (path, page) -> page.copy().put("refusals", new JsonArray().add(refusal)));
        assertThat(run("hook", "status")).isEqualTo(Exit.OK);
        assertThat(qf.out).contains("3.0 s ago: VM " + VM + ": permit-exists: permit 7 for host h2");
    }

    @Test
    void devicesAreShownAsEachHostSawThem() {
        agents().forEach(agent -> agent.pages.put("/v1/power", devices()));
        assertThat(run("power", "status")).as(qf.err).isEqualTo(Exit.OK);
        assertThat(qf.out).contains("has checked no device");

        agents().get(2).pages.put("/v1/power", devices("on", "no answer"));
        assertThat(run("power", "status")).isEqualTo(Exit.DEGRADED);
        assertThat(qf.out).contains("NOT OK: no answer");

        agents().get(2).pages.put("/v1/power", devices("on"));
        assertThat(run("power", "status", "--cell", "nowhere")).isEqualTo(Exit.USAGE);
        assertThat(qf.err).contains("no cell 'nowhere'").hasLineCount(1);
        assertThat(run("power", "status")).isEqualTo(Exit.OK);
    }

    private static JsonObject devices(String... said) {
        JsonArray devices = new JsonArray();
        Stream.of(said)
                .forEach(word -> devices.add(new JsonObject()
                        .put("host", "h1")
                        .put("ok", word.equals("on"))
                        .put("power", word.equals("on") ? "on" : "unknown")
                        .put("detail", word.equals("on") ? "" : word)
                        .put("agoMs", 900)));
        return new JsonObject().put("devices", devices);
    }
}
