package io.quorumfence.lab.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.ground.Labs;
import io.quorumfence.lab.loop.LoopCell;
import io.quorumfence.lab.watch.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The recovery routes of a real coordinator and real agents, on loopback. */
@EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
class RecoveryRoutesTest {
    private static final Duration LIMIT = Duration.ofSeconds(15);
    private static final String POLICY = "/v1/vms/v1/policy";

    private static LiveCell cell;
    private static JsonHttp api;

    @BeforeAll
    static void boot() {
        System.setProperty(
                "qf.classpath", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
        LabPlan plan = LabPlan.ordinary(Labs.freshId(), 2, 1, Profile.NORMAL).recovering(LabPlan.RESTART);
        cell = LiveCell.on(LoopCell.boot(plan, Checkout.find(), line -> {}), new Timeline());
        api = new JsonHttp(cell.ground().coordinator(1), null);
        cell.awaitJoined();
        cell.startFirst(Map.of("v1", "h1"));
    }

    @AfterAll
    static void down() {
        System.clearProperty("qf.classpath");
        cell.close();
    }

    @Test
    void aPolicyChangesFieldByFieldUntilItIsReset() {
        api.post(POLICY, Map.of("priority", 7), LIMIT);
        api.post(POLICY, Map.of("hosts", List.of("h1")), LIMIT);
        assertThat(api.text("/v1/plan?lose=h1", LIMIT))
                .contains("\"fits\":false", "its policy allows only h1", "\"priority\":7");
        api.post(POLICY, Map.of("reset", true), LIMIT);
        assertThat(api.text(POLICY, LIMIT)).contains("\"priority\":0", "\"hosts\":[]");
    }

    @Test
    void aBadFieldIsRefusedByName() {
        assertRefused("xml", "<domain/>", "xml");
        assertRefused("priority", 1_001, "priority");
        assertRefused("hosts", List.of("h9"), "h9 is not a host");
        assertRefused("apart", List.of("a b"), "apart");
        assertRefused("restart", "perhaps", "restart");
        assertRefused("maxRestarts", -1, "max restarts");
        assertThat(api.get("/v1/plan", LIMIT).status()).isEqualTo(400);
        assertThat(api.get("/v1/plan?lose=h9", LIMIT).status()).isEqualTo(404);
    }

    @Test
    void aCoordinatorsCertificateNeitherReadsNorSuppliesADefinition() {
        JsonHttp agent =
                new JsonHttp(cell.ground().agent("h2"), new LabTls(cell.ground().tlsDir()).towards("h2"));
        String vm = cell.plan().uuidOf("v1");
        assertThat(agent.post("/v1/recovery/definitions", Map.of("vms", List.of(vm)), LIMIT)
                        .status())
                .isEqualTo(403);
        assertThat(agent.post("/v1/recovery/lookup", Map.of("vm", vm), LIMIT).status())
                .isEqualTo(403);
        assertThat(agent.post("/v1/recovery/start", Map.of("vm", vm, "run", 1, "permit", 1, "xml", "<domain/>"), LIMIT)
                        .status())
                .isEqualTo(400);
    }

    private static void assertRefused(String field, Object value, String cause) {
        Answer answer = api.post(POLICY, Map.of(field, value), LIMIT);
        assertThat(answer.status()).as(field).isEqualTo(400);
        assertThat(answer.text("detail")).contains(cause);
    }
}
