package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.VmId;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Watching, explaining and listing through a real coordinator. */
class DailyCommandsTest {
    private static final VmId VM = new VmId(new UUID(1, 2));
    private final QfRun qf = new QfRun();
    private Rig rig;

    @BeforeEach
    void aCellWithOneVm(@TempDir Path directory) {
        rig = new Rig(directory);
        rig.cell.run("h1", VM);
        shows("HEALTHY", "status");
        shows("running", "vms");
    }

    @AfterEach
    void close() {
        rig.close();
    }

    @Test
    void aRefusalIsExplainedWithEvidenceAndRemedy() {
        ask("r1");

        shows("was refused at", "explain", "request", "r1");
        assertThat(qf.out).contains("(host-alive)", "Evidence from h1", "Next: Stop the VM");
        shows("A start on h2 was refused", "explain", "vm", "vm-1");
        assertThat(qf.out).startsWith("vm-1 is running on h1.");
        shows("It has 1 VM.", "explain", "host", "h1");
        for (String kind : List.of("vm", "host", "request")) {
            assertThat(run("explain", kind, "nothing")).isEqualTo(Exit.USAGE);
            assertThat(qf.err.lines()).singleElement().asString().contains("nothing");
        }
        rig.cell.run("h2", new VmId(new UUID(1, 3)));
        Waits.until("two of one name", () -> run("explain", "vm", "vm-1") == Exit.USAGE);
        assertThat(qf.err).contains("several VMs are named 'vm-1'");
    }

    @Test
    void aFailoverIsFollowedUntilTheCoordinatorIsLost() throws InterruptedException {
        StringWriter out = new StringWriter();
        CommandLine line = Qf.command(Map.of("QF_COORDINATOR", rig.url())).setOut(new PrintWriter(out));
        Thread watch = new Thread(() -> line.execute("watch", "--count", "120"));
        watch.start();
        try {
            Waits.until("first poll", () -> out.toString().contains("Cell lab1 is healthy."));
            rig.cell.powerLoss("h1");
            shows("waiting", "vms");
            shows("! host h1 has not reported", "vms");
            rig.cell.provenByTime("h1", "h2");
            shows("h1 is fenced", "explain", "vm", "vm-1");
            ask("r2");
            rig.cell.run("h2", VM);
            Waits.until(
                    "the move",
                    () -> out.toString().contains("vm-1 is running on h2")
                            && out.toString().contains("was allowed"));
            rig.restart(); // On another port.
            Waits.until("the loss", () -> out.toString().contains("CONNECTION LOST"));
        } finally {
            watch.interrupt();
            watch.join();
        }
        assertThat(out.toString())
                .containsOnlyOnce("Z  h1 is fenced") // A waiting VM's line may end with the same words.
                .containsOnlyOnce("was allowed")
                .containsOnlyOnce("vm-1 is running on h2");
    }

    @Test
    void theProofOfAnEarlierFailureIsNotShownAsCurrent() {
        rig.cell.powerLoss("h1");
        rig.cell.provenByTime("h1", "h2");
        shows("is proven", "explain", "host", "h1");

        rig.cell.boot("h1");
        shows("is from before h1 last joined", "explain", "host", "h1");
        assertThat(qf.out).doesNotContain("is proven");
        shows("is from before h1 last joined", "host", "show", "h1");
    }

    @Test
    void statusShowsASplitClusterAndTheLockHolder() {
        cluster("h1", List.of("h1"), List.of());
        cluster("h2", List.of("h2", "h3"), List.of("h1"));

        shows("Hazelcast members: h2, h3 (as seen by h2)", "status", "--all");
        assertThat(qf.out).contains("h2 holds the lock for fencing h1");
    }

    @Test
    void anUnarmedHostIsIdleOnlyWithoutVms() {
        JsonObject unarmed = JsonObject.of("possible", false, "reason", "unarmed: no expiry");
        rig.cell
                .agents()
                .forEach(agent -> agent.statusEdit = status -> {
                    status.getJsonArray("hosts").stream()
                            .map(JsonObject.class::cast)
                            .filter(host -> !host.getBoolean("self"))
                            .forEach(host -> host.put("timeRung", unarmed)
                                    .getJsonObject("terms")
                                    .put("armed", false));
                    return status;
                });

        shows("It is idle", "explain", "host", "h2");
        shows("no: unarmed", "hosts");
        assertThat(qf.out).containsPattern("h1 .* no: unarmed").containsPattern("h2 .* arms with its first VM");
    }

    @Test
    void theHostTableShowsHowFarAnUpgradeHasCome() {
        rig.cell
                .agents()
                .forEach(agent -> agent.statusEdit =
                        status -> status.getString("host").equals("h1") ? status.put("version", "0.4.7") : status);

        shows("0.4.7", "hosts");
        assertThat(qf.out).containsPattern("h1 .* 0.4.7").containsPattern("h2 .* before 0.4");
    }

    private void cluster(String host, List<String> members, List<String> locks) {
        JsonObject cluster = JsonObject.of("state", "joined", "hosts", members, "locksHeld", locks);
        rig.cell.agent(host).statusEdit = status -> status.put("cluster", cluster);
    }

    private void ask(String id) {
        rig.ask(JsonObject.of(
                "requestId", id, "vm", VM.toString(), "lastHost", "h1", "destination", "h2", "wait", "10s"));
    }

    private void shows(String text, String... args) {
        Waits.until(text, () -> run(args) <= Exit.CRITICAL && qf.out.contains(text));
    }

    private int run(String... args) {
        return qf.run(Map.of("QF_COORDINATOR", rig.url()), args);
    }
}
