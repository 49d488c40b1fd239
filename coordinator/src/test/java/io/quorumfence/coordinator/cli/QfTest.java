package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.TlsFiles;
import io.quorumfence.coordinator.fake.FakeAgent;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.record.RecordChange;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code qf} against a real coordinator in front of fake agents. */
class QfTest {
    @TempDir
    static Path directory;

    private static Rig rig;

    private VmId vm = new VmId(UUID.randomUUID());
    private final QfRun qf = new QfRun();

    @BeforeAll
    static void start() {
        rig = new Rig(directory);
    }

    @AfterAll
    static void stop() {
        rig.close();
    }

    @BeforeEach
    void freshVm() {
        vm = new VmId(UUID.randomUUID());
        rig.cell.names.put(vm, "vm-" + vm);
        // The last test may have spoiled an answer that the coordinator still shows.
        Waits.until("healthy", () -> run("status") == 0 && !qf.out.contains("unreadable"));
    }

    private int run(String... args) {
        List<String> all = new ArrayList<>(List.of(args));
        if (!all.contains("--coordinator")) {
            all.addAll(List.of("--coordinator", rig.url()));
        }
        return plain(all.toArray(String[]::new));
    }

    private int plain(String... args) {
        return qf.run(Map.of(), args);
    }

    private int start(String... more) {
        List<String> args = new ArrayList<>(
                List.of("start-request", "--vm", vm.toString(), "--last-host", "h1", "--destination", "h2"));
        args.addAll(List.of(more));
        return run(args.toArray(String[]::new));
    }

    @Test
    void aPermitWhoseStartHasFailedIsEndedForWhoSaysThatNobodyTriesAgain() {
        assertThat(start("--wait", "10s")).isZero();
        long id = rig.cell.record().openPermits(vm).get(0).id();
        FakeAgent destination = rig.cell.agent("h2");
        rig.cell.apply(new RecordChange.RedeemPermit(id, vm, destination.host(), destination.incarnation()));
        String permit = String.valueOf(id);
        Waits.until("the coordinator has read of it", () -> run("permit", "end", permit) == Exit.REFUSED);
        assertThat(qf.err).startsWith("qf: NOT ended: permit-redeemed: ");
        assertThat(run("permit", "end", permit, "--idle")).as(qf.err).isEqualTo(Exit.PENDING);
        assertThat(qf.out.strip()).endsWith("it ends soon").startsWith("ENDS SOON: ");
        assertThat(rig.cell.record().openPermits(vm)).isEmpty();
        assertThat(run("permit", "end", permit)).as(qf.err).isZero();
        assertThat(qf.out.strip()).isEqualTo("ENDED permit " + id);
        assertThat(run("permit", "end", "987654321")).isEqualTo(Exit.USAGE);
        assertThat(qf.err).contains("unknown-permit");
    }

    @Test
    void aReleaseIsHandedToTheHostsAgentWithNameAndReason() {
        AtomicReference<String> body = new AtomicReference<>("");
        FakeAgent agent = rig.cell.agent("h1");
        agent.override = request -> request.body().onSuccess(bytes -> {
            if (request.path().equals("/v1/release")) {
                body.set(bytes.toString());
                request.response().end("{\"host\":\"h1\",\"released\":true}");
            } else {
                request.response().setStatusCode(503).end();
            }
        });
        try {
            assertThat(run("host", "release", "h1", "--by", "somebody", "--why", "disk replaced"))
                    .isZero();
        } finally {
            agent.override = null;
        }
        assertThat(qf.out).startsWith("RELEASED host h1");
        assertThat(new JsonObject(body.get()))
                .isEqualTo(new JsonObject().put("by", "somebody").put("why", "disk replaced"));
    }

    @Test
    void aHostThatWaitsForNobodyOrKnowsNoReleaseIsOneLineAndRefused() {
        FakeAgent agent = rig.cell.agent("h1");
        agent.override = request -> {
            boolean release = request.path().equals("/v1/release");
            request.response()
                    .setStatusCode(release ? 409 : 503)
                    .end(release ? "{\"code\":\"nothing-to-release\",\"detail\":\"it waits for nobody\"}" : "");
        };
        try {
            assertThat(run("host", "release", "h1", "--why", "x")).isEqualTo(Exit.REFUSED);
        } finally {
            agent.override = null;
        }
        assertThat(qf.err.strip()).isEqualTo("qf: NOT released: nothing-to-release: host h1: it waits for nobody");
        assertThat(run("host", "release", "h1")).isEqualTo(Exit.USAGE);
        assertThat(run("host", "release", "nobody", "--why", "x")).isEqualTo(Exit.USAGE);
    }

    @Test
    void statusSaysTheVerdictFirst() {
        assertThat(run("status")).isZero();
        assertThat(qf.out.lines().findFirst())
                .hasValueSatisfying(line -> assertThat(line).startsWith("HEALTHY  cell lab1: All 3 hosts are up."));
        assertThat(run("status", "--all")).isZero();
        assertThat(qf.out).containsPattern("h1 +up +[0-9]+ +5\\.0 s +[0-9.]+ m?s ago");
    }

    @Test
    void statusOfADegradedCellExitsWithOneAndNamesTheProblem() {
        rig.cell.agent("h3").leaseLive = false;
        try {
            Waits.until("degraded", () -> run("status") == 1);
            assertThat(qf.out).startsWith("DEGRADED  cell lab1").contains("h3 has lost its lease");
        } finally {
            rig.cell.agent("h3").leaseLive = true;
        }
    }

    @Test
    void hostsAndOneHostAreShown() {
        rig.cell.run("h1", vm);
        assertThat(run("hosts")).isZero();
        assertThat(qf.out).contains("cell lab1").contains("HOST").contains("h3");
        Waits.until("the VM is listed", () -> run("host", "show", "h1") == 0 && qf.out.contains(vm.toString()));
        assertThat(qf.out)
                .startsWith("UP  host h1 of cell lab1")
                .contains("stop-vms within 1.0 s after a lease of 6.0 s; watchdog fifo-lab, 2.0 s, armed")
                .containsPattern("h2: on storage [0-9.]+ m?s ago, network management [0-9.]+ m?s ago, network storage");
    }

    @Test
    void allowPrintsHowToRedeemAndExitsWithZero() {
        assertThat(start("--wait", "30s", "--request-id", "cli-" + vm)).isZero();
        assertThat(qf.out)
                .startsWith("ALLOW (host-says), after ")
                .contains("may start once on host h2")
                .contains("qf redeem https://127.0.0.1:")
                .contains("h1: reports the VM as absent");
    }

    @Test
    void refusePrintsWhatWasSeenAndExitsWithThree() {
        rig.cell.run("h1", vm);
        assertThat(start("--wait", "30s")).isEqualTo(3);
        assertThat(qf.out)
                .startsWith("REFUSE (host-alive): The VM's last host is alive or still has the VM.")
                .contains("h1: lists the VM: running, pid 4711")
                .contains("is kept as it was until the suspect recovers or an operator decides")
                .contains("Next: Stop the VM on that host first");
    }

    @Test
    void pendingExitsWithFourAndSaysHowToGoOn() {
        rig.cell.run("h1", vm);
        rig.cell.powerLoss("h1");
        try {
            assertThat(start("--request-id", "p-" + vm)).isEqualTo(4);
            assertThat(qf.out).startsWith("PENDING (awaiting-").contains("ask again with --request-id p-" + vm);
            assertThat(run("cancel", "p-" + vm)).isZero();
            assertThat(qf.out).contains("cancelled by the caller");
        } finally {
            rig.cell.agent("h1").listen();
        }
    }

    @Test
    void jsonIsTheCoordinatorsAnswerAsItIs() {
        assertThat(start("-o", "json", "--wait", "30s")).isZero();
        assertThat(new JsonObject(qf.out).getString("verdict")).isEqualTo("ALLOW");
        assertThat(run("status", "-o", "json")).isZero();
        assertThat(new JsonObject(qf.out).getString("verdict")).isEqualTo("healthy");
    }

    @Test
    void redeemTakesThePermitOnTheDestinationAndOnlyThere() {
        start("-o", "json", "--wait", "30s");
        JsonObject permit = new JsonObject(qf.out).getJsonObject("permit");
        TlsFiles files = rig.authority.files("coordinator");
        String[] args = {
            "redeem",
            permit.getString("redeemUrl"),
            "--host",
            "h2",
            "--vm",
            vm.toString(),
            "--ca",
            files.ca().toString(),
            "--certificate",
            files.certificate().toString(),
            "--key",
            files.key().toString()
        };
        String[] elsewhere = args.clone();
        elsewhere[3] = "h3";
        assertThat(plain(elsewhere)).isEqualTo(69);
        assertThat(qf.err)
                .isEqualTo("qf: NOT redeemed, do not start the VM: host h3: TLS: the certificate does not name"
                        + " this host" + System.lineSeparator());
        assertThat(plain(args)).isZero();
        assertThat(qf.out)
                .startsWith("REDEEMED permit " + permit.getValue("id") + ": start VM " + vm + " on host h2 now");
        assertThat(rig.cell.record().permit(permit.getLong("id")).orElseThrow().stage())
                .isEqualTo(PermitStage.REDEEMED);
        args[1] = permit.getString("redeemUrl").replace("/" + permit.getValue("id") + "/", "/999999/");
        assertThat(plain(args)).isEqualTo(3);
        assertThat(qf.err).startsWith("qf: NOT redeemed, do not start the VM: permit-ended");
    }

    /** Each agent by itself: one that does not answer keeps nobody from the others, and is named. */
    @Test
    void disarmReachesEveryAgentWithoutACoordinator() throws IOException {
        TlsFiles files = rig.authority.files("coordinator");
        StringBuilder yaml = new StringBuilder("cells:\n  - cell: lab1\n    agents:\n");
        for (String host : List.of("h1", "h2", "h3")) {
            yaml.append("      - {host: ").append(host).append(", url: 'https://127.0.0.1:");
            yaml.append(rig.cell.address(host).port()).append("'}\n");
        }
        yaml.append("security: {tls: {ca: ")
                .append(files.ca())
                .append(", certificate: ")
                .append(files.certificate());
        yaml.append(", key: ")
                .append(files.key())
                .append("}}\nhistory: {path: ")
                .append(directory)
                .append("/h}\n");
        Path config = Files.writeString(directory.resolve("coordinator.yaml"), yaml);
        String done = "{\"on\":false,\"inForce\":\"disarmed\",\"owed\":true}";
        rig.cell.agent("h1").override = request -> request.response().end(done);
        rig.cell.agent("h2").override = request -> request.response().end(done);
        try {
            assertThat(plain("cell", "disarm", "--by", "ops", "--config", config.toString()))
                    .isEqualTo(1);
            assertThat(qf.out)
                    .contains("DISARMED  h1: in force: disarmed; it still fences itself until")
                    .contains("NOT DONE  h3: HTTP 404: its agent is too old");
            assertThat(plain("cell", "disarm", "--by", "ops", "--host", "h1", "--config", config.toString()))
                    .isZero();
            JsonObject forgotten = new JsonObject(done).put("kept", false);
            rig.cell.agent("h1").override = request -> request.response().end(forgotten.encode());
            assertThat(plain("cell", "disarm", "--by", "ops", "--host", "h1", "--config", config.toString()))
                    .isEqualTo(1);
            assertThat(qf.out).contains("NOT DONE  h1: in force: disarmed, but its local disk has not kept that");
        } finally {
            rig.cell.agent("h1").override = null;
            rig.cell.agent("h2").override = null;
        }
        assertThat(rig.cell.agent("h1").received).contains("POST /v1/reaction");
        assertThat(plain("cell", "arm", "--config", config.toString())).isEqualTo(64);
    }

    @Test
    void decisionsAreListed() {
        start("--wait", "30s", "--request-id", "d-" + vm);
        Waits.until("listed", () -> run("decisions", "--limit", "5") == 0 && qf.out.contains("request d-" + vm));
        assertThat(qf.out).contains("ALLOW host-says  VM " + vm + "  h1 -> h2");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            status --frequently | 64 | Unknown option: '--frequently'; see qf status --help
            '' | 64 | a command is missing; see qf --help
            host | 64 | say what to do with the host: show
            host show h9 | 64 | unknown-host: no cell here has host h9
            start-request --vm x | 64 | Missing required options
            start-request --vm x --last-host h1 --destination h2 | 64 | bad-request: no VM is named 'x'
            vm policy x --priority 99999999999 | 64 | is not a whole number, or is too large
            status -o yaml | 64 | is none of text, json
            hosts h1 | 64 | is one argument too many
            cancel never | 64 | unknown-request: no request has id never
            cancel a/b | 64 | is not a request id
            decisions --limit 9999 | 64 | bad-request: limit must be a whole number
            status --coordinator http://127.0.0.1:1 | 69 | no coordinator at http://127.0.0.1:1
            status --coordinator nonsense | 64 | must be like http://127.0.0.1:8080
            redeem http://h --host h --vm v --ca a --certificate c --key k | 64 | must be like https://
            """)
    void aFaultIsOneClearLine(String args, int exit, String line) {
        assertThat(args.isEmpty() ? plain() : run(args.split(" +"))).isEqualTo(exit);
        assertThat(qf.err).startsWith("qf: ").contains(line);
        assertThat(qf.err.lines()).hasSize(1);
        assertThat(qf.out).isEmpty();
        if (!args.isEmpty() && !args.contains("-o")) {
            assertThat(run((args + " -o json").split(" +"))).isEqualTo(exit);
            JsonObject error = new JsonObject(qf.out).getJsonObject("error");
            assertThat(error.getString("detail")).contains(line);
            assertThat(error.getInteger("exitCode")).isEqualTo(exit);
            assertThat(error.getString("code")).matches("[a-z-]+");
        }
    }

    @Test
    void theSameIdForAnotherVmIsAConflict() {
        start("--request-id", "c-" + vm, "--wait", "30s");
        assertThat(run(
                        "start-request",
                        "--vm",
                        UUID.randomUUID().toString(),
                        "--last-host",
                        "h1",
                        "--destination",
                        "h2",
                        "--request-id",
                        "c-" + vm))
                .isEqualTo(64);
        assertThat(qf.err).startsWith("qf: request-id-conflict: ");
    }
}
