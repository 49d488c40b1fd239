package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.fake.FakeRecovery;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.testkit.Extended;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that take several VMs, through a real coordinator with tokens. */
@Extended
class SeveralVmsTest {
    @TempDir
    Path directory;

    private final QfRun qf = new QfRun();
    private String token = "";

    @SuppressWarnings("NullAway.Init")
    private Rig rig;

    @SuppressWarnings("NullAway.Init")
    private FakeRecovery cell;

    private void start(int requestsPerSecond) {
        Path tokens = directory.resolve("tokens");
        assertThat(qf.run(Map.of(), "token", "create", "ann", "--role", "operate", "--file", tokens.toString()))
                .as(qf.err)
                .isZero();
        token = qf.out.strip();
        rig = new Rig(directory);
        cell = new FakeRecovery(rig, new AccessConfig(null, tokens, null, Map.of(), Role.READ, requestsPerSecond));
    }

    @AfterEach
    void close() {
        cell.close();
        rig.close();
    }

    private int run(String words) {
        return qf.run(Map.of("QF_COORDINATOR", cell.url(), "QF_TOKEN", token), words.split(" ", -1));
    }

    private VmId down(String name) {
        return cell.publish(name, "h1", List.of(), entry -> entry.ended(VmEntry.State.VANISHED));
    }

    private void awaitListed(String name) {
        Waits.until("listed", () -> run("vms") == 0 && qf.out.contains(name));
    }

    private List<JsonObject> rows() {
        return new JsonObject(qf.out)
                .getJsonArray("vms").stream().map(JsonObject.class::cast).toList();
    }

    @Test
    void oneWrongNameStopsNoVm() {
        start(500);
        VmId web = down("web");
        down("twin");
        down("twin");
        down("h2");
        awaitListed("twin");

        assertThat(run("vm stop web dbb")).isEqualTo(Exit.USAGE);
        assertThat(qf.err).contains("unknown-vm: no VM is named 'dbb'. Nothing was changed");
        assertThat(run("vm stop web twin")).isEqualTo(Exit.USAGE);
        assertThat(qf.err).contains("several VMs are named 'twin'");
        assertThat(run("vm start web " + web + " h2")).isEqualTo(Exit.USAGE);
        assertThat(qf.err).contains("'h2' names a VM and a host");
        assertThat(cell.entry(web).state()).isEqualTo(VmEntry.State.VANISHED);
        assertThat(cell.edits).isEmpty();
    }

    @Test
    void eachVmGetsItsOutcomeAndOneFailureDecidesTheExitCode() {
        start(500);
        cell.migrates = true;
        cell.publish("web", "h1", List.of(), entry -> entry);
        VmId mail = down("mail");
        awaitListed("mail");

        assertThat(run("vm migrate web mail h2 -o json")).as(qf.out).isEqualTo(Exit.REFUSED);
        assertThat(rows()).extracting(row -> row.getInteger("exitCode")).containsExactly(0, Exit.REFUSED);
        assertThat(rows().get(0).getString("host")).isEqualTo("h2");
        assertThat(rows().get(1).getString("vm")).isEqualTo(mail.toString());
        assertThat(rows().get(1).getJsonObject("error").getString("code")).isEqualTo("not-migrated");
        assertThat(new JsonObject(qf.out).getBoolean("changed")).isTrue();

        assertThat(run("vm migrate web mail h3")).isEqualTo(Exit.REFUSED);
        assertThat(qf.out).contains("MIGRATED: VM web is on h3", "1 of 2 VMs done, 1 failed: mail");
        assertThat(qf.err).contains("VM mail");
    }

    /** At 10 a second, the burst of 100 requests is used up before all VMs have their outcome. */
    @ParameterizedTest
    @ValueSource(ints = {AccessConfig.DEFAULT_REQUESTS_PER_SECOND, 10})
    void ninetyVmsGetThroughTheRateLimit(int requestsPerSecond) {
        start(requestsPerSecond);
        List<String> names = IntStream.range(0, 90).mapToObj(i -> "vm" + i).toList();
        List<VmId> vms = names.stream().map(this::down).toList();
        awaitListed("vm89");

        assertThat(run("vm shutdown -o json " + String.join(" ", names)))
                .as(qf.err)
                .isZero();
        assertThat(rows()).extracting(row -> row.getString("name")).isEqualTo(names);
        assertThat(vms).allMatch(vm -> cell.entry(vm).state() == VmEntry.State.STOPPED);
    }

    @Test
    void aPolicySaysWhetherItHasChanged() {
        start(500);
        down("web");
        awaitListed("web");
        for (boolean changes : List.of(true, false)) {
            assertThat(run("vm policy web --priority 5 --hosts h1,h2 -o json"))
                    .as(qf.err)
                    .isZero();
            assertThat(new JsonObject(qf.out).getBoolean("changed")).isEqualTo(changes);
        }
    }

    @Test
    void aWrongValueOfAPolicyIsRefusedInWords() {
        start(500);
        down("web");
        awaitListed("web");
        assertThat(run("vm policy web --hosts h9")).isEqualTo(Exit.USAGE);
        assertThat(qf.err).contains("h9 is not a host of this cell, which has h1, h2 and h3");
        assertThat(run("vm policy web --max-restarts 5000")).isEqualTo(Exit.USAGE);
        assertThat(qf.err).contains("max restarts must be from 0 to 1000");

        CoordinatorClient.Answer answer = Qf.command(Map.of("QF_COORDINATOR", cell.url(), "QF_TOKEN", token))
                .<Qf>getCommand()
                .client()
                .post("/v1/vms/web/policy", JsonObject.of("priority", 99_999_999_999L), Duration.ZERO);
        assertThat(answer.text("detail")).isEqualTo("priority is out of range");
    }
}
