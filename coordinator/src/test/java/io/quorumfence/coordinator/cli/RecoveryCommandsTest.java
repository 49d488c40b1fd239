package io.quorumfence.coordinator.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.coordinator.fake.FakeRecovery;
import io.quorumfence.coordinator.fake.FakeRecovery.Sent;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine.Hold;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry.State;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.testkit.Extended;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see and type for recovery, through a real coordinator. */
@Extended
class RecoveryCommandsTest {
    private static final List<Part> LOCAL_DISK = List.of(Part.of("path /local/a.img", Part.Use.DISK));

    @TempDir
    Path directory;

    private final QfRun qf = new QfRun();

    @SuppressWarnings("NullAway.Init")
    private Rig rig;

    @SuppressWarnings("NullAway.Init")
    private FakeRecovery cell;

    private void start(String... olderHosts) {
        rig = new Rig(directory);
        cell = new FakeRecovery(rig, olderHosts);
        Waits.until(
                "planning",
                () -> run("recovery") == 0 && run("status") == (olderHosts.length == 0 ? Exit.OK : Exit.DEGRADED));
    }

    @AfterEach
    void close() {
        cell.close();
        rig.close();
    }

    private int run(String... args) {
        return qf.run(Map.of("QF_COORDINATOR", cell.url()), args);
    }

    private void awaitOutput(String text, String... args) {
        Waits.until(text, () -> run(args) >= 0 && qf.out.contains(text));
    }

    private String get(String path) {
        return rig.send(cell.url(), "GET", path, "", "").body();
    }

    private HttpResponse<String> post(String path, String body) {
        return rig.send(cell.url(), "POST", path, body, "application/json");
    }

    private VmId running(String name, List<Part> parts) {
        return cell.publish(name, "h1", parts, entry -> entry);
    }

    private VmId held(String name, String code) {
        VmId vm = cell.publish(
                name,
                "h1",
                List.of(),
                entry -> entry.described(
                                entry.profile(), requireNonNull(entry.machine()).held(new Hold(code, "the doubt")))
                        .ended(State.LOST));
        awaitOutput(name, "recovery");
        return vm;
    }

    @Test
    void aCommandWaitsForALateCatalogUnlessItsCallerGivesUp() throws IOException {
        start();
        cell.withoutCatalog.add("h1");
        awaitOutput("waiting for the agents", "recovery");
        var impatient = (HttpURLConnection)
                URI.create(cell.url() + "/v1/hosts/h3/drain").toURL().openConnection();
        impatient.setRequestProperty("Content-Type", "application/json");
        impatient.setReadTimeout(500);
        impatient.setDoOutput(true);
        impatient.getOutputStream().write("{}".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(impatient::getResponseCode).isInstanceOf(SocketTimeoutException.class);
        impatient.disconnect();

        rig.vertx.setTimer(1_000, id -> cell.withoutCatalog.clear());
        assertThat(run("host", "drain", "h2")).as(qf.err).isZero();
        assertThat(cell.edits)
                .isNotEmpty()
                .noneMatch(edit -> edit.body().encode().contains("h3"));
    }

    @Test
    void aRunThatARestoreHasLostIsDownAndAnOlderAgentsSettledStampIsNoVm() {
        start();
        VmId lost = new VmId(new UUID(7, 7));
        VmId none = new VmId(new UUID(0, 0));
        cell.announce(new Catalog.Change(none, 5, -1, new HostId("h2")));
        cell.announce(new Catalog.Change(lost, 5, 0, new HostId("h1")));
        awaitOutput(lost.toString(), "recovery");
        assertThat(qf.out).doesNotContain(none.toString());

        assertThat(run("status")).isNotZero();
        assertThat(qf.out).contains("has lost that part of its catalog");
    }

    @Test
    void aCommandIsRefusedIfNoCatalogArrives() {
        start();
        rig.cell.agents().forEach(agent -> cell.withoutCatalog.add(agent.host().value()));
        awaitOutput("waiting for the agents", "recovery");
        assertThat(run("host", "drain", "h2")).isEqualTo(Exit.UNAVAILABLE);
        assertThat(qf.err).contains("no-agents", "VM catalogs");
        assertThat(cell.edits).isEmpty();
    }

    @Test
    void aVmAtRiskIsNamedEverywhereUntilItsRiskIsAccepted() {
        start();
        VmId vm = running("db\u001b", LOCAL_DISK);
        awaitOutput("would not recover from another host failure by itself: a VM would find no host", "status");
        assertThat(qf.out).contains("db? (on h1): ", "/local/a.img, is local to h1");
        assertThat(get("/v1/hosts/h2")).contains("\"survives\":0");
        assertThat(get("/metrics"))
                .contains(
                        "quorumfence_recovery_vms_at_risk{cell=\"lab1\"} 1.0",
                        "quorumfence_failures_survived{cell=\"lab1\"} 0.0",
                        "quorumfence_recovery_vm_at_risk{cell=\"lab1\",name=\"db\u001b\",vm=\"" + vm + "\"} 1.0");

        assertThat(run("vm", "policy", vm.toString(), "--accept-risk")).isZero();
        assertThat(qf.out).containsPattern("acceptRisk +true");
        awaitOutput("survives 2 more", "status");
        assertThat(qf.out).contains("HEALTHY", "risk is accepted for 1 VM").doesNotContain("At risk");
        assertThat(get("/metrics"))
                .contains("quorumfence_recovery_vms_at_risk{cell=\"lab1\"} 0.0")
                .doesNotContain("quorumfence_recovery_vm_at_risk{");
        assertThat(run("plan", "--lose", "h1")).isEqualTo(Exit.DEGRADED);

        assertThat(run("vm", "policy", vm.toString(), "--no-accept-risk")).isZero();
        awaitOutput("db? (on h1)", "status");
    }

    @Test
    void statusNamesTenVmsAndCountsTheRest() {
        start();
        IntStream.range(0, 60).forEach(n -> running("vm" + n, LOCAL_DISK));
        awaitOutput("and 50 more", "status");
        assertThat(qf.out.lines().filter(line -> line.contains("(on h1)"))).hasSize(10);
        JsonObject risks = new JsonObject(get("/v1/hosts"))
                .getJsonArray("cells")
                .getJsonObject(0)
                .getJsonObject("risks");
        assertThat(risks.getInteger("atRisk")).isEqualTo(60);
        assertThat(risks.getJsonArray("vms")).hasSize(50);
    }

    @Test
    void entriesWithoutAMachineGetAWarningAndLeaveTheCellHealthy() {
        start();
        cell.publish("old", "h1", List.of(), entry -> entry.described(entry.profile(), null));
        awaitOutput("Warning: older agents describe 1 VM", "status");
        assertThat(run("status")).isZero();
    }

    @Test
    void theRiskOfAVmWithoutAnEntryIsAcceptedByNameAndOnlyCurrentAgentsHearOfIt() {
        start("h1");
        VmId vm = new VmId(UUID.randomUUID());
        rig.cell.run("h2", vm);
        Waits.until("listed", () -> run("vm", "policy", "vm-1") == 0);
        assertThat(run("vm", "policy", "vm-1", "--accept-risk")).isZero();
        assertThat(qf.out).contains(vm.toString()).containsPattern("acceptRisk +true");
        Waits.until("both have it", () -> cell.edits.size() >= 2);
        assertThat(cell.edits).extracting(Sent::host).containsExactlyInAnyOrder("h2", "h3");
    }

    @Test
    void forgetGoesToOneCurrentAgentAndToTheNextIfThatFails() {
        start("h1");
        VmId vm = held("web", Hold.UNDEFINED);
        cell.failing.add("h2");
        assertThat(run("vm", "forget", "web")).as(qf.err).isZero();
        assertThat(cell.edits).extracting(Sent::host).containsExactly("h2", "h3");
        assertThat(cell.entry(vm).state()).isEqualTo(State.STOPPED);
        assertThat(run("recovery")).isZero();

        assertThat(run("vm", "forget", "web")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("vm-stopped: VM web is already stopped");
    }

    @Test
    void aVmThatRunsIsNeitherForgottenNorForced() {
        start();
        running("web", List.of());
        awaitOutput("web", "recovery");
        assertThat(run("vm", "forget", "web")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("vm-not-down: VM web runs");
        assertThat(run("vm", "retry", "web", "--force")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("vm-not-down");
        assertThat(post("/v1/vms/" + UUID.randomUUID() + "/forget", "{}").body())
                .contains("no-definition");
        assertThat(post("/v1/vms/web/forget", "{\"force\":true}").statusCode()).isEqualTo(400);
        assertThat(post("/v1/vms/web/retry", "{\"force\":\"yes\"}").statusCode())
                .isEqualTo(400);
        assertThat(cell.edits).isEmpty();
    }

    @Test
    void aPlainRetryLiftsOnlyTheOverlayHold() {
        start();
        for (String code : List.of(Hold.BEHIND, Hold.BLOCK_JOB, Hold.UNDEFINED)) {
            held("vm-" + code, code);
            assertThat(run("vm", "retry", "vm-" + code)).isEqualTo(Exit.REFUSED);
            assertThat(qf.err).contains(code + ": ", "stays held: the doubt", "qf vm retry vm-" + code + " --force");
        }
        assertThat(cell.edits).isEmpty();

        assertThat(run("vm", "retry", "vm-block-job", "--force")).as(qf.err).isZero();
        assertThat(cell.edits).singleElement().satisfies(sent -> {
            assertThat(sent.body().fieldNames()).contains("force").doesNotContain("forget");
        });

        held("snap", Hold.OVERLAY);
        assertThat(run("vm", "retry", "snap")).isZero();
    }

    @Test
    void aRunThatOnlyTheCoordinatorKnowsIsHeldUntilItIsForcedByTheRunThatTheAgentsKnow() {
        start();
        VmId vm = cell.publish("web", "h1", List.of(), entry -> entry);
        awaitOutput("web", "recovery");
        long shared = cell.entry(vm).run();
        cell.restartUnshared(vm);
        rig.cell.provenByTime("h1", "h2");
        awaitOutput("h1 made a change that has not reached the other hosts", "status");

        assertThat(run("vm", "retry", "web")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("catalog-behind: VM web stays held");
        assertThat(cell.edits).isEmpty();

        assertThat(run("vm", "retry", "web", "--force")).as(qf.err).isZero();
        assertThat(cell.edits.get(0).body().getJsonObject("force").getLong("run"))
                .isEqualTo(shared);
    }

    @Test
    void anEditWithoutEffectIsNoSuccess() {
        start();
        held("web", Hold.BEHIND);
        cell.knowsAnotherRun = true;
        assertThat(run("vm", "forget", "web")).isNotZero();
        assertThat(qf.err).contains("the catalog does not show it");
    }

    @Test
    void anAgentThatIsTooOldRaisesOneAlertAndGetsNoOrder() {
        start("h1");
        rig.cell.run("h1", running("db", List.of()));
        awaitOutput("db", "recovery");
        awaitOutput("agent-too-old", "status");
        assertThat(qf.out).contains("Upgrade the host to 0.6.0").doesNotContain("job-failing");
        for (String words : List.of("vm stop db", "vm migrate db h2", "host drain h1", "cell shutdown --yes")) {
            assertThat(run(words.split(" "))).as(words + qf.err).isEqualTo(Exit.REFUSED);
            assertThat(qf.err).contains("agent-too-old", "h1");
        }
        assertThat(cell.edits).isEmpty();
    }

    @Test
    void theStartOrderIsStoredByUuidAndRefusesCyclesAndUnknownVms() {
        start("h1");
        VmId db = running("db", List.of());
        running("app", List.of());
        awaitOutput("app", "recovery");

        assertThat(run("vm", "policy", "app", "--after", "db", "--after-timeout", "90", "--reset-after", "2m"))
                .as(qf.err)
                .isZero();
        assertThat(qf.out).containsPattern("after +.?db").containsPattern("afterTimeout +90s");
        assertThat(cell.edits.get(0).body().encode()).contains(db.toString());
        assertThat(run("vm", "policy", "db", "--after", "app")).isNotZero();
        assertThat(qf.err).contains("would close a cycle: db after app after db");
        assertThat(run("vm", "policy", "db", "--after", "nobody")).isNotZero();
        assertThat(qf.err).contains("no such VM has run");
        assertThat(run("vm", "policy", "db", "--ready", "soon")).isNotZero();
        assertThat(qf.err).contains("ready must be agent or a time");
        assertThat(run("vm", "policy", "app", "--reset")).isZero();
        assertThat(qf.out).containsPattern("resetAfter +off");
        assertThat(cell.edits).extracting(Sent::host).doesNotContain("h1");
    }

    @Test
    void aDrainNamesTheShutOffVms() {
        start();
        cell.shutOff = List.of("spare", "template");
        assertThat(run("host", "drain", "h2")).isZero();
        assertThat(qf.out).contains("shut-off VMs that stay on h2: spare, template", "DRAINED");
        assertThat(get("/v1/recovery")).contains("\"shutOff\":[\"spare\",\"template\"]");
    }

    @Test
    void aDrainIsNotDoneWhileAVmAtRiskStays() {
        start();
        running("db", LOCAL_DISK);
        awaitOutput("db", "recovery");
        assertThat(run("host", "drain", "h1")).isEqualTo(Exit.REFUSED);
        assertThat(qf.out).contains("not-migrated", "NOT EMPTY");
    }

    @Test
    void showsAMigrationsProgressItsThrottleAndItsAbort() {
        start();
        VmId db = running("db", List.of());
        rig.cell.run("h1", db);
        awaitOutput("the drain takes about 11 s (1.0 GiB at 109.7 MiB/s, the link's speed)", "plan", "--drain", "h1");

        cell.sending(db, 0, 6_000L);
        String progress = "db from h1 to h2: 40 % of 1.0 GiB, 100.0 MiB/s, not throttled, about 6 s left";
        awaitOutput(progress, "recovery");
        assertThat(run("host", "drain", "h1", "--wait", "0s")).isEqualTo(Exit.PENDING);
        assertThat(qf.out).contains(progress);
        awaitOutput(progress, "status");
        assertThat(qf.out).contains("HEALTHY");

        cell.sending(db, 70, null);
        awaitOutput("throttled by 70 %, not converging: the guest changes 150.0 MiB/s", "status");
        assertThat(qf.out)
                .contains(
                        "DEGRADED",
                        "Heavily throttled for a migration",
                        "less than half of its CPU time",
                        "virsh domjobabort");

        cell.abort(db);
        awaitOutput("Its migration to h2 was aborted by the agent: it made no progress for 60 s.", "status");
        assertThat(qf.out).contains("DEGRADED", "Next: Run qf vm retry");
        assertThat(run("recovery")).isEqualTo(Exit.DEGRADED);
        assertThat(qf.out).contains("migration-aborted", "Next: Run qf vm retry db to try again");
    }

    @Test
    void aDrainedVmReturnsOnlyWhenAsked() {
        start();
        cell.migrates = true;
        VmId vm = running("web", List.of());
        awaitOutput("1 would migrate", "plan", "--drain", "h1");
        assertThat(run("host", "drain", "h1")).isZero();
        awaitOutput("up, drained", "hosts");
        assertThat(run("host", "return", "h1")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("run qf host resume h1 first");

        assertThat(run("host", "resume", "h1")).isZero();
        assertThat(qf.out).containsPattern("web +h2 +h1 +stays +qf host return h1 brings it back");

        assertThat(run("host", "return", "h1")).isZero();
        assertThat(cell.entry(vm).at().host().value()).isEqualTo("h1");
    }

    @Test
    void migrateAppliesTheChecksOfPlacement() {
        start();
        cell.migrates = true;
        running("web", List.of());
        running("db", LOCAL_DISK);
        awaitOutput("1 would migrate, 1 would not fit", "plan", "--drain", "h1");
        assertThat(run("vm", "policy", "web", "--hosts", "h1,h3")).isZero();

        assertThat(run("vm", "migrate", "web", "h2")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("h2 is not an allowed host");
        assertThat(run("vm", "migrate", "db")).isEqualTo(Exit.REFUSED);
        assertThat(qf.err).contains("/local/a.img, is local to h1");
        assertThat(run("vm", "migrate", "web", "h9")).isEqualTo(Exit.USAGE);

        assertThat(run("vm", "migrate", "web")).as(qf.err).isZero();
        assertThat(qf.out).contains("MIGRATED: VM web is on h3");
        assertThat(run("host", "return", "h1")).isZero();
        assertThat(qf.out).contains("no VM is away from h1");
    }

    @Test
    void aRequestToMigrateStandsUntilItIsWithdrawn() {
        start();
        VmId vm = running("web", List.of());
        awaitOutput("web", "vms");
        assertThat(run("vm", "migrate", "web", "h2", "--wait", "0s")).isEqualTo(Exit.PENDING);
        HostId h2 = new HostId("h2");
        IntStream.range(0, 2)
                .forEach(any -> cell.change(vm, entry -> entry.failed(h2, VmFailure.Kind.MIGRATION, "no route")));
        awaitOutput("its migration to h2 failed: no route", "recovery");
        assertThat(run("status")).as(qf.out).isZero();

        assertThat(run("vm", "migrate", "web", "h1")).as(qf.err).isZero();
        assertThat(qf.out).contains("STAYS");
        assertThat(get("/v1/recovery")).contains("\"away\":[]");
    }

    @Test
    void aBlockedMigrationIsWithdrawnWithoutItsCommand() {
        start();
        VmId vm = running("web", List.of());
        rig.cell.agent("h1").vms().add(vm);
        awaitOutput("web", "recovery");
        String intent = "/v1/intents/"
                + post("/v1/vms/web/migrate", "{\"host\": \"h2\", \"by\": \"ops\", \"why\": \"a\\nb\"}")
                        .headers()
                        .firstValue("Quorumfence-Intent")
                        .orElseThrow();
        assertThat(get(intent)).contains("\"state\":\"open\"", "\"by\":\"ops\"", "\"why\":\"a b\"");
        cell.change(vm, entry -> entry.aborted(new HostId("h2"), VmFailure.Abort.OPERATOR, "by hand"));
        Waits.until("it fails", () -> get(intent).contains("\"state\":\"failed\""));
        assertThat(get(intent)).contains("not-migrated", "it stays on h1");
        assertThat(get("/v1/recovery")).contains("\"away\":[]");
        assertThat(get("/v1/intents/none")).contains("not-found");
    }
}
