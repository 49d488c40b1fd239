package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.VmId;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code qf host confirm-dead} through a real coordinator; what real agents make of the word is AgentApiTest's. */
class ConfirmDeadTest {
    @TempDir
    Path directory;

    private final VmId vm = new VmId(UUID.randomUUID());
    private Rig rig;
    private final QfRun qf = new QfRun();

    @BeforeEach
    void aHostWithAVm() {
        rig = new Rig(directory);
        rig.cell.run("h1", vm);
        Waits.until(
                "healthy", () -> run("status") == 0 && rig.get("/v1/vms").body().contains("vm-1"));
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private int run(String... args) {
        return qf.run(Map.of("QF_COORDINATOR", rig.url()), args);
    }

    private int confirm(String name) {
        return run("host", "confirm-dead", "h1", "--by", "somebody", "--why", "its plug is out", "--confirm", name);
    }

    private void h1IsSuspected() {
        rig.cell.powerLoss("h1");
        Waits.until("both others suspect h1", () -> suspects("h2") && suspects("h3"));
    }

    private List<JsonObject> words() {
        return rig.cell.agents().stream().flatMap(agent -> agent.words.stream()).toList();
    }

    @Test
    void withoutTheHostsNameNobodyIsToldAndTheStatementStandsThere() {
        h1IsSuspected();

        assertThat(confirm("h2")).isEqualTo(Exit.USAGE);

        assertThat(qf.err).contains("NOT confirmed: the host's name was not given; nothing was changed");
        assertThat(qf.out)
                .contains("You are confirming that h1 is powered off. These VMs may then start elsewhere:\n  vm-1\n")
                .contains("If it is still running, they run twice");
        assertThat(words()).isEmpty();
    }

    @Test
    void aHostThatAnswersIsNotDeadWhoeverSaysSo() {
        assertThat(confirm("h1")).isEqualTo(Exit.REFUSED);

        assertThat(qf.err).contains("NOT confirmed: host-seen");
        assertThat(words()).isEmpty();
    }

    @Test
    void theWordReachesTheSiblingsWithNameAndReasonAndIsShownAsTheProof() {
        h1IsSuspected();

        assertThat(confirm("h1")).as(qf.err).isZero();

        assertThat(qf.out).contains("FENCED: host h1: an operator confirmed").contains("its plug is out");
        assertThat(words()).isNotEmpty().allSatisfy(word -> {
            assertThat(word.getString("by")).isEqualTo("somebody");
            assertThat(word.getString("why")).isEqualTo("its plug is out");
            assertThat(word.getLong("counter")).isEqualTo(1);
            assertThat(word.getBoolean("overrideStorm")).isFalse();
        });
        assertThat(confirm("h1")).as("once").isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("already-proven");
    }

    /** It has no storage, or another record: it suspects nobody, whatever happens. */
    @Test
    void anAgentThatIsBlindDoesNotObjectForEver() {
        h1IsSuspected();
        rig.cell.agent("h3").statusEdit = status -> {
            JsonObject h1 = status.getJsonArray("hosts").getJsonObject(0);
            h1.put("suspected", false).put("suspectAfterMs", 2_000).put("networkAgeMs", (Object) null);
            return status;
        };
        Waits.until("h3 suspects nobody", () -> !suspects("h3"));

        assertThat(confirm("h1")).as(qf.err).isZero();
    }

    @Test
    void anOrderToFenceReachesThePeersOnlyWithTheNameAndWhileTheAgentIsSilent() {
        assertThat(fence("h1")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("NOT fenced: agent-not-away");
        assertThat(qf.out).contains("All its VMs stop without a shutdown.\n  vm-1\n");
        h1IsSuspected();
        assertThat(fence("h2")).isEqualTo(Exit.USAGE);
        assertThat(words()).isEmpty();

        assertThat(fence("h1")).as(qf.err).isZero();
        assertThat(words()).hasSize(2).allMatch(word -> word.getString("why").equals("dead disk"));
        Waits.until("recorded", () -> run("decisions") == 0 && qf.out.contains("fence  host h1 incarnation 1  taken"));
    }

    @Test
    void aHostWhoseDisksHangGetsTheOrderItselfUnlessAllHang() {
        rig.cell.agents().forEach(agent -> agent.statusEdit = ConfirmDeadTest::withHangingDisk);
        Waits.until("all hang", () -> hangingHosts() == 3);
        assertThat(fence("h1")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("NOT fenced: host-needed");
        assertThat(words()).isEmpty();
        rig.cell.agent("h2").statusEdit = status -> status;
        Waits.until("h2 works", () -> hangingHosts() == 2);
        run("host", "fence", "h1", "--why", "cable", "--confirm", "h1", "--limit", "1");
        assertThat(words()).hasSize(1).containsExactlyElementsOf(rig.cell.agent("h1").words);
    }

    private long hangingHosts() {
        return Stream.of("h1", "h2", "h3")
                .filter(host -> rig.get("/v1/hosts/" + host).body().contains("vda of " + host))
                .count();
    }

    private static JsonObject withHangingDisk(JsonObject status) {
        return status.put(
                "alerts",
                List.of(Map.of("code", "vm-disk-hangs", "text", "vda of " + status.getString("host"), "sinceMs", 5)));
    }

    private int fence(String name) {
        return run("host", "fence", "h1", "--why", "dead disk", "--confirm", name);
    }

    private boolean suspects(String observer) {
        return new JsonObject(rig.get("/v1/hosts/h1").body())
                .getJsonArray("seenBy").stream()
                        .map(JsonObject.class::cast)
                        .anyMatch(seen -> seen.getString("who").equals(observer) && seen.getBoolean("suspected"));
    }

    @Test
    void everyWordIsInTheHistoryTheRefusedOneToo() {
        confirm("h1");
        h1IsSuspected();
        confirm("h1");
        rig.restart();

        assertThat(run("decisions")).as(qf.err).isZero();

        assertThat(qf.out)
                .containsSubsequence(
                        "operator somebody: confirm-dead  host h1 incarnation 1  taken",
                        "its plug is out; accepted by h",
                        "operator somebody: confirm-dead  host h1 incarnation 1  host-seen",
                        "its plug is out; the agent of h1 answers");
    }
}
