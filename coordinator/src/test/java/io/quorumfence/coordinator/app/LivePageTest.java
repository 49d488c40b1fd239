package io.quorumfence.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.access.TokenFile;
import io.quorumfence.coordinator.fake.FakeCell;
import io.quorumfence.coordinator.fake.FakeIncident;
import io.quorumfence.coordinator.fake.FakeRecovery;
import io.quorumfence.coordinator.fake.FullHosts;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.SecuredCoordinator;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmOrigin;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.testkit.BrowserScript;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The live page in Chromium, on a real coordinator with fake agents. */
@EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
class LivePageTest {
    private static final String MARKUP = "<img src=x> & \"größe\"";

    @TempDir
    Path directory;

    @BeforeAll
    static void requireBrowser() {
        BrowserScript.requireBrowser();
    }

    private static JsonObject vm(int host, int number, String name) {
        return JsonObject.of("vm", new UUID(host, number + 1L).toString(), "name", name, "pid", 1, "state", "running");
    }

    @Test
    void beginsWithTheIncidentAndTellsWhyVmsStayDown() throws Exception {
        try (FakeIncident incident = new FakeIncident(directory)) {
            BrowserScript.run(
                    "incident.js",
                    Map.of("QF_COORDINATOR", incident.url(), "LIBVIRT_REASON", FakeIncident.LIBVIRT_REASON),
                    Map.of(
                            "power loss",
                            incident::powerLoss,
                            "fencing",
                            incident::fencing,
                            "starts",
                            incident::starts));
            assertThat(incident.recovery.edits)
                    .isNotEmpty()
                    .allSatisfy(sent -> assertThat(sent.body().getJsonArray("retries"))
                            .containsExactly(incident.vm("mail").toString()));
        }
    }

    @Test
    void linksToAnotherCoordinatorWhenItsOwnStops() throws Exception {
        try (Rig rig = new Rig(directory);
                ListedCoordinators all = new ListedCoordinators(directory)) {
            all.start("a", rig.config("a.db"));
            all.start("b", rig.config("b.db"));
            rig.ask(
                    all.url("b"),
                    JsonObject.of("vm", new UUID(1, 1).toString(), "lastHost", "h1", "destination", "h2"));
            Waits.until(
                    "a knows b",
                    () -> rig.send(all.url("a"), "GET", "/v1/events", "", "")
                            .body()
                            .contains("h2"));
            BrowserScript.run(
                    "other-coordinator.js",
                    Map.of("QF_COORDINATOR", all.url("a"), "OTHER", all.url("b")),
                    Map.of("stop", () -> all.stop("a")));
        }
    }

    @Test
    void anOperatorSignsInAndActsByKeyboard() throws Exception {
        try (Rig rig = new Rig(directory);
                SecuredCoordinator api =
                        new SecuredCoordinator(rig, directory, AccessConfig.DEFAULT_REQUESTS_PER_SECOND)) {
            rig.cell.agent("h2").statusEdit = status -> status.put("vms", List.of(vm(2, 1, MARKUP)))
                    .put(
                            "alerts",
                            Stream.of("release-awaited", "storage-lost")
                                    .map(code -> JsonObject.of("code", code, "text", MARKUP, "sinceMs", 1))
                                    .toList());
            BrowserScript.run(
                    "operator.js",
                    Map.of(
                            "QF_COORDINATOR",
                            api.url(),
                            "MARKUP",
                            MARKUP,
                            "READ_TOKEN",
                            api.secret(Role.READ),
                            "OPERATE_TOKEN",
                            api.secret(Role.OPERATE)),
                    Map.of(
                            "power loss",
                            () -> rig.cell.powerLoss("h1"),
                            "revoke",
                            () -> new TokenFile(api.tokenFile).revoke("operate-user")));
            assertThat(rig.cell.agent("h3").words)
                    .extracting(sent -> sent.getString("by"))
                    .containsExactly("operate-user");
            assertThat(rig.cell.agent("h2").received).contains("POST /v1/release");
        }
    }

    @Test
    void namesAVmAtRiskUntilTheRiskIsAccepted() throws Exception {
        try (Rig rig = new Rig(directory);
                FakeRecovery cell = new FakeRecovery(rig)) {
            VmId db = cell.publish(MARKUP, "h1", List.of(Part.of("path /local/db.img", Part.Use.DISK)), vm -> vm);
            cell.publish("old", "h2", List.of(), vm -> vm.described(vm.profile(), null));
            rig.cell.run("h1", db);
            BrowserScript.run(
                    "risks.js",
                    Map.of("QF_COORDINATOR", cell.url(), "MARKUP", MARKUP),
                    Map.of(
                            "accept",
                            () -> rig.send(
                                    cell.url(),
                                    "POST",
                                    "/v1/vms/" + db + "/policy",
                                    "{\"acceptRisk\":true}",
                                    "application/json")));
        }
    }

    @Test
    void followsAMigrationUntilItsAbort() throws Exception {
        try (Rig rig = new Rig(directory);
                FakeRecovery cell = new FakeRecovery(rig)) {
            VmId db = cell.publish("db", "h1", List.of(), vm -> vm);
            rig.cell.run("h1", db);
            cell.sending(db, 0, 6_000L);
            BrowserScript.run(
                    "migration.js",
                    Map.of("QF_COORDINATOR", cell.url()),
                    Map.of("throttle", () -> cell.sending(db, 70, null), "abort", () -> {
                        rig.send(cell.url(), "POST", "/v1/hosts/h1/drain", "{}", "application/json");
                        cell.abort(db);
                    }));
            assertThat(cell.edits)
                    .anySatisfy(sent ->
                            assertThat(sent.body().getJsonArray("retries")).containsExactly(db.toString()));
        }
    }

    @Test
    void drawsFullHostsAndLetsOnlyAnOperatorMoveVms() throws Exception {
        try (Rig rig = new Rig(directory, List.of("kvm1", "kvm2", "kvm3", "kvm4"));
                FullHosts cell = new FullHosts(rig, 90);
                SecuredCoordinator api = new SecuredCoordinator(
                        rig,
                        directory,
                        AccessConfig.DEFAULT_REQUESTS_PER_SECOND,
                        Map.of(FakeCell.CELL, RecoverySettings.standard(RecoverySettings.Mode.RESTART)))) {
            for (String name : List.of("away-1", "away-2")) {
                VmId vm = cell.recovery.publish(name, "kvm1", List.of(), entry -> entry);
                Machine machine = Objects.requireNonNull(cell.recovery.entry(vm).machine());
                rig.cell.names.put(vm, name);
                cell.recovery.move(vm, "kvm4", VmOrigin.Cause.FAILURE);
                cell.recovery.change(
                        vm,
                        entry -> entry.described(
                                entry.profile(), machine.on(entry.at().host())));
            }
            BrowserScript.run(
                    "full-hosts.js",
                    Map.of(
                            "QF_COORDINATOR",
                            api.url(),
                            "READ_TOKEN",
                            api.secret(Role.READ),
                            "OPERATE_TOKEN",
                            api.secret(Role.OPERATE)),
                    Map.of());

            assertThat(rig.cell.names.keySet().stream()
                            .map(cell.recovery::setByOperators)
                            .filter(set -> !set.equals(VmPolicy.UNSET))
                            .distinct())
                    .as("only the fields that the operator has changed, and has not reset")
                    .containsExactlyInAnyOrder(
                            new VmPolicy(null, 7, null, null, null),
                            new VmPolicy(null, -5, List.of(new HostId("kvm2")), List.of("<b>", "shop"), null)
                                    .over(VmPolicy.ofPlacement(null, List.of("db"), null, "stop")));
        }
    }

    @Test
    void staysSmallWithFiveThousandVms() throws Exception {
        try (Rig rig = new Rig(
                        directory,
                        IntStream.rangeClosed(1, 56)
                                .mapToObj("kvm%02d"::formatted)
                                .toList());
                FullHosts cell = new FullHosts(rig, 90)) {
            BrowserScript.run("many-vms.js", Map.of("QF_COORDINATOR", cell.recovery.url()), Map.of());
        }
    }

    @Test
    void showsALargeCellAndNoticesASilentConnection() throws Exception {
        try (Rig rig = new Rig(
                directory,
                IntStream.rangeClosed(1, 64).mapToObj(n -> "kvm-" + n).toList())) {
            IntStream.rangeClosed(1, 64).forEach(host -> {
                List<JsonObject> vms = IntStream.range(0, 80)
                        .mapToObj(n -> vm(host, n, "app-" + host + "-" + n))
                        .toList();
                rig.cell.agent("kvm-" + host).statusEdit = status -> status.put("vms", vms);
            });
            BrowserScript.run(
                    "large-cell.js",
                    Map.of("QF_COORDINATOR", rig.url()),
                    Map.of("power loss", () -> rig.cell.powerLoss("kvm-40")));
        }
    }
}
