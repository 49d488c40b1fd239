package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.VmId;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code qf vm} through a real coordinator; what real agents decide is the scripts' (CLASS). */
class VmCommandTest {
    @TempDir
    Path directory;

    private final VmId vm = new VmId(UUID.randomUUID());
    private Rig rig;
    private final QfRun qf = new QfRun();

    @BeforeEach
    void aCell() {
        rig = new Rig(directory);
        Waits.until("healthy", () -> run("status") == 0);
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private int run(String... args) {
        return qf.run(Map.of("QF_COORDINATOR", rig.url()), args);
    }

    private int classOf(String id, String vmClass, String why) {
        return run("vm", "class", id, vmClass, "--by", "somebody", "--why", why);
    }

    private List<JsonObject> words() {
        return rig.cell.agents().stream().flatMap(agent -> agent.words.stream()).toList();
    }

    @Test
    void aWishGoesToOneAgentWithNameAndReason() {
        assertThat(classOf(vm.toString(), "ignore", "a scratch VM")).as(qf.err).isZero();
        assertThat(qf.out).startsWith("IGNORED: VM " + vm);
        assertThat(words())
                .containsExactly(new JsonObject()
                        .put("class", "ignore")
                        .put("by", "somebody")
                        .put("why", "a scratch VM"));

        assertThat(classOf(vm.toString(), "protected", "in use again"))
                .as(qf.err)
                .isZero();
        assertThat(qf.out).startsWith("LEAVING: VM " + vm).contains("waits for h3");
    }

    /** One without a lease would only refuse it. */
    @Test
    void aWishGoesToAnAgentThatIsFit() {
        rig.cell.agent("h1").leaseLive = false;
        Waits.until(
                "h1 has no lease",
                () -> Boolean.FALSE.equals(
                        new JsonObject(rig.get("/v1/hosts/h1").body()).getBoolean("leaseLive")));
        assertThat(classOf(vm.toString(), "ignore", "a scratch VM")).as(qf.err).isZero();
        assertThat(rig.cell.agent("h1").words).isEmpty();
        assertThat(words()).hasSize(1);
    }

    @Test
    void aBadWishIsOneLineAndReachesNobody() {
        assertThat(classOf(vm.toString(), "best-effort", "why not")).isNotZero();
        assertThat(qf.err.lines()).hasSize(1).first().asString().contains("class must be ignore or protected");
        assertThat(classOf("web", "ignore", "why not")).isNotZero();
        assertThat(qf.err.lines()).hasSize(1).first().asString().contains("web");
        assertThat(classOf(vm.toString(), "ignore", "w".repeat(81))).isNotZero();
        assertThat(qf.err.lines()).hasSize(1).first().asString().contains("why 80");
        assertThat(run("vm", "class", vm.toString(), "ignore", "--cell", "nowhere", "--why", "w"))
                .isNotZero();
        assertThat(qf.err.lines()).hasSize(1).first().asString().contains("?cell=");
        assertThat(words()).isEmpty();
    }

    @Test
    void aRefusalNamesItsCodeAndSaysThatNothingWasChanged() {
        rig.cell
                .agents()
                .forEach(agent -> agent.override = request -> {
                    if (request.path().endsWith("/class")) {
                        request.response()
                                .setStatusCode(409)
                                .end("{\"code\":\"fence-under-way\",\"detail\":\"claim 4 stands on host h1\"}");
                    } // A poll waits: the agents still count as answering.
                });
        assertThat(classOf(vm.toString(), "ignore", "a scratch VM")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("NOT changed: fence-under-way").contains("claim 4 stands on host h1");
    }

    @Test
    void theListShowsWhatTheRecordHas() {

        JsonObject entry = new JsonObject()
                .put("vm", vm.toString())
                .put("class", "leaving")
                .put("by", "somebody")
                .put("why", "in use again")
                .put("awaited", new JsonArray().add("h3"));
        rig.cell
                .agents()
                .forEach(agent -> agent.statusEdit = status -> {
                    status.getJsonObject("record").put("exemptions", new JsonArray().add(entry));
                    return status;
                });
        Waits.until("listed", () -> run("vms") == 0 && qf.out.contains(vm.toString()));
        assertThat(qf.out).contains("leaving");
    }
}
