package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code qf cell add-host|remove-host} through a coordinator to agents. */
class MemberCommandsTest {
    @TempDir
    Path directory;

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

    private List<JsonObject> words() {
        return rig.cell.agents().stream().flatMap(agent -> agent.words.stream()).toList();
    }

    private void everyAgentLists(String host) {
        rig.cell.agents().forEach(agent -> agent.statusEdit = status -> listing(status, host));
    }

    private static JsonObject listing(JsonObject status, String... more) {
        JsonArray hosts = status.getJsonArray("hosts");
        JsonObject last = hosts.getJsonObject(hosts.size() - 1);
        for (String host : more) {
            hosts.add(last.copy().put("host", host).put("self", false));
        }
        return status;
    }

    private int add(String host) {
        return run("cell", "add-host", host, "--by", "somebody", "--why", "more room");
    }

    @Test
    void aHostThatSomeAgentDoesNotListIsNotAdded() {
        assertThat(add("h9")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err)
                .contains("NOT changed: not-configured: agent.yaml on h")
                .contains("does not list h9");
        assertThat(words()).isEmpty();
    }

    /** It would take the new host's place for another's, and decide nothing from then on. */
    @Test
    void aHostThatSomeAgentListsAtAnotherPlaceIsNotAdded() {
        // h1 must never list h9 in the right place, because the coordinator can poll at any moment.
        rig.cell.agent("h1").statusEdit = status -> listing(status, "h8", "h9");
        Waits.until("h1 answers", () -> add("h9") == Exit.REFUSED && qf.err.contains("agent.yaml on h1"));
        rig.cell.agent("h2").statusEdit = status -> listing(status, "h9");
        rig.cell.agent("h3").statusEdit = status -> listing(status, "h9");
        Waits.until("listed", () -> {
            qf.err = "";
            return add("h9") == Exit.REFUSED && qf.err.contains("agent.yaml on h1 does not list h9");
        });
        assertThat(words()).isEmpty();
    }

    @Test
    void aWishGoesToOneAgentAndTheAnswerSaysWhatTheCellThenSurvives() {
        everyAgentLists("h9");
        Waits.until("listed", () -> add("h9") == 0);
        assertThat(qf.out)
                .startsWith(
                        "EXPECTED: host h9 may join, and counts from then on; the cell then has 4 hosts and survives"
                                + " the loss of 2 at the same instant");
        assertThat(words())
                .containsExactly(new JsonObject()
                        .put("wish", "add")
                        .put("by", "somebody")
                        .put("why", "more room"));

        assertThat(run("cell", "remove-host", "h2", "--off", "--by", "somebody", "--why", "sold"))
                .as(qf.err)
                .isZero();
        assertThat(qf.out)
                .startsWith("LEAVING: host h2 gets no VM any more")
                .contains("3 hosts and survives the loss of 1");
        assertThat(words().get(1).getBoolean("off")).isTrue();
    }

    /** One without a lease would only refuse it. */
    @Test
    void aWishGoesToAnAgentThatIsFit() {
        everyAgentLists("h9");
        rig.cell.agent("h1").leaseLive = false;
        Waits.until(
                "h1 has no lease",
                () -> Boolean.FALSE.equals(
                        new JsonObject(rig.get("/v1/hosts/h1").body()).getBoolean("leaseLive")));
        Waits.until("listed", () -> add("h9") == 0);
        assertThat(rig.cell.agent("h1").words).isEmpty();
        assertThat(words()).hasSize(1);
    }

    @Test
    void aBadWishIsOneLineAndReachesNobody() {
        assertThat(run("cell", "add-host", "no/host", "--why", "w")).isNotZero();
        assertThat(qf.err.lines()).hasSize(1);
        assertThat(run("cell", "add-host", "h9")).isNotZero();
        assertThat(qf.err).contains("--why");
        assertThat(run("cell", "remove-host", "h2", "--cell", "nowhere", "--why", "w"))
                .isNotZero();
        assertThat(qf.err.lines()).hasSize(1).first().asString().contains("?cell=");
        assertThat(words()).isEmpty();
    }

    @Test
    void hostsThatComeAndGoAreNamedAndTroubleNobody() {
        rig.cell
                .agents()
                .forEach(agent -> agent.statusEdit = status -> {
                    JsonObject record = status.getJsonObject("record");
                    record.getJsonArray("members").add("h8").add("h9");
                    record.put("removed", new JsonArray().add("h8"));
                    record.put("expected", new JsonArray().add("h9"));
                    return status;
                });
        Waits.until("shown", () -> run("hosts") == 0 && qf.out.contains("h9"));
        assertThat(qf.out).containsPattern("h8 +removed").containsPattern("h9 +expected");
        assertThat(run("status")).as("still healthy: " + qf.out).isZero();
    }
}
