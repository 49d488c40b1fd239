package io.quorumfence.agent.admin.setup;

import static io.quorumfence.agent.admin.setup.FakeCell.hosts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.admin.doctor.Finding;
import io.quorumfence.agent.admin.doctor.HostReport;
import io.quorumfence.agent.admin.setup.AgentView.MachineState;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.config.HookMode;
import io.quorumfence.testkit.Extended;
import io.quorumfence.testkit.Released;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cell is administered from any host. HostReplacementTest does so on real ones. */
@Extended
class AnyHostTest {
    private static final String FILE = hosts(1, 2, 3) + "recovery: {mode: restart}\n";
    private static final String TTL = "coordinator: {permit: {ttl: 3m}}\n";
    private static final String BMC =
            "agent: {power: {hosts: [{host: h1, levels: [{devices: [{agent: fence_ipmilan}]}]}]}}\n";
    private static final List<String> ALL = List.of("h1", "h2", "h3");
    private static final ApplyOptions OVERWRITE =
            new ApplyOptions(true, false, false, Set.of(), Set.of(), false, false);
    private static final ApplyOptions AUTHORITY =
            new ApplyOptions(false, false, false, Set.of(), Set.of(), true, false);
    private static final ApplyOptions SSH_KEY = new ApplyOptions(false, false, false, Set.of(), Set.of(), false, true);

    private static FakeCell model;

    @TempDir
    private Path directory;

    private FakeCell cell;
    private CellKeys keys;
    private boolean agrees = true;

    @BeforeAll
    static void threeHosts(@TempDir Path place) throws IOException {
        model = new FakeCell(place, FILE);
    }

    @BeforeEach
    void aCopy() throws IOException {
        cell = new FakeCell(directory, model);
        keys = cell.keys;
    }

    private Steps steps() {
        cell.said.clear();
        return new Steps(false, cell.said::add, question -> agrees);
    }

    private String said() {
        return String.join("\n", cell.said);
    }

    private String apply(String machine, String text, ApplyOptions options) throws IOException {
        new CellApply(CellFile.parse("f", new CellText(text, machine, "/f")), keys, cell, steps())
                .run(options, new ApplyReport());
        return said();
    }

    private String apply(String machine, String text) throws IOException {
        return apply(machine, text, FakeCell.PLAIN);
    }

    private StoredCellFile stored(String host) throws IOException {
        return new StoredCellFile(AppliedFile.parse(cell.read(host, AppliedFile.NAME)), List.of()).compared(cell);
    }

    @Test
    void anOutdatedFileCannotUndoAChange() throws IOException {
        String shown = stored("h3").text();
        assertThat(shown).startsWith("# Revision 1-").endsWith(FILE);
        apply("h2", shown + TTL);

        for (String old : List.of(FILE, shown, shown + "agent: {rho: 9}")) {
            assertThatThrownBy(() -> apply("h1", old))
                    .hasMessageContainingAll("nothing was changed", "coordinator.permit.ttl (changed from h2)");
        }
        CellFile old = FakeCell.parse("f", FILE);
        assertThatThrownBy(() -> new HostRejoin(old, keys, cell, steps()).run(old.host("h1"), false))
                .hasMessageContaining("outdated");
        assertThat(apply("h1", FILE + TTL)).endsWith("Nothing to do.");
        assertThat(apply("h1", FILE, OVERWRITE)).contains("would undo", "permit.ttl: 3m -> unset");
    }

    @Test
    void aFileMayUndoTheChangesThatItKnows() {
        AppliedFile first = AppliedFile.NEW_CELL.after(new CellText(FILE, "h1", "/f"), List.of());
        AppliedFile own = first.after(new CellText(FILE + TTL, "h1", "/g"), List.of());
        assertThat(own.undoneBy(new CellText(FILE, "h1", "/f"))).isEmpty();
        assertThat(own.undoneBy(new CellText(first.shown(), "h1", "/f"))).hasSize(1);
        assertThat(own.undoneBy(new CellText(own.shown().replace(TTL, "").replace("\n", "\r\n"), "h2", "/f")))
                .isEmpty();

        AppliedFile edited =
                first.after(new CellText(first.shown().replace("/dev/q", "/dev/r"), "h2", "/f"), List.of());
        assertThat(edited.undoneBy(new CellText(first.shown(), "h2", "/f"))).isEmpty();
        assertThat(edited.undoneBy(new CellText(first.shown().replace("/dev/q", "/dev/q, /dev/s"), "h2", "/g")))
                .contains("storages[/dev/r] (changed from h2)");
    }

    @Test
    void aHostThatWasOffUsesTheNewestCopyAndADamagedOneIsReplaced() throws IOException {
        cell.down.put("h3", MachineState.OFF);
        apply("h1", FILE + TTL);
        cell.down.clear();
        Files.writeString(cell.file("h2", AppliedFile.NAME), "{}");

        assertThat(apply("h3", stored("h3").text()))
                .contains("h3: coordinator permit.ttl: unset -> 3m", "file on h2 and h3");
    }

    @Test
    void filesThatWereAppliedApartNeedAChoice() throws IOException {
        cell.down.put("h3", MachineState.OFF);
        apply("h1", FILE + "# one\n");
        cell.down.clear();
        cell.down.putAll(Map.of("h1", MachineState.OFF, "h2", MachineState.OFF));
        apply("h3", FILE + "# other\n");
        cell.down.clear();

        assertThatThrownBy(() -> apply("h1", stored("h1").text())).hasMessageContaining("different cell files");
        apply("h1", stored("h1").text(), OVERWRITE);
        assertThat(apply("h3", stored("h3").text())).endsWith("Nothing to do.");
    }

    @Test
    void ofTwoCommandsAtOnceTheLaterOneStops() {
        CellFile other = FakeCell.parse("f", FILE);
        AppliedFile theirs = AppliedFile.NONE.after(other.options().text(), List.of());
        Steps slow = new Steps(false, line -> cell.run(other.host("h1"), theirs.storing()), question -> true);

        assertThatThrownBy(() -> new CellApply(FakeCell.parse("f", FILE + TTL), keys, cell, slow)
                        .run(OVERWRITE, new ApplyReport()))
                .hasMessageContaining("another command has changed the cell file");
    }

    @Test
    void aFailedLoginDoesNotAdviseANewCell() {
        ALL.forEach(host -> cell.down.put(host, MachineState.LIVING));
        assertThatThrownBy(() -> apply("h2", FILE))
                .hasMessageContaining("h3: no route")
                .hasMessageNotContaining("init");
    }

    @Test
    void onlyANewCellHasTheMaintenanceDefaultsAndItsFileCanBeRebuilt() throws IOException {
        assertThat(cell.read("h2", "coordinator.yaml"))
                .contains("migrationTransport: tls", "returnVms: maintenance", "migrateAtShutdown: true");
        assertThat(apply("h1", FILE)).endsWith("Nothing to do.");
        for (String host : ALL) {
            Files.delete(cell.file(host, AppliedFile.NAME));
        }
        String rebuilt = RebuiltCellFile.of(cell.settings("h2", "agent.yaml"), cell.settings("h2", "coordinator.yaml"));
        assertThat(apply("h2", rebuilt)).startsWith("keep revision 1-").hasLineCount(2);

        apply("h2", FILE);
        assertThat(cell.read("h2", "coordinator.yaml")).contains("recovery: {mode: restart}");
        assertThat(apply("h2", FILE.replace("restart", "restart, migrationTransport: TLS")))
                .contains("unset -> tls");
        apply("h2", FILE.replace("restart", "restart, migrationMaxPause: 5s, memoryCommitPercent: 120"));
        assertThat(cell.read("h2", "coordinator.yaml")).contains("memoryCommitPercent: 120");
        assertThat(cell.read("h2", "coordinator.yaml")).contains("migrationMaxPause: 5s");
    }

    @Test
    void aCellThatBeginsWithFenceDevicesSwitchesHostsOnAgain(@TempDir Path place) throws IOException {
        FakeCell fresh = new FakeCell(place, hosts(1, 2) + BMC);
        assertThat(fresh.read("h2", "agent.yaml")).contains("switchOn: true");
    }

    @Test
    void initNamesTheErrorOfAFailedUnitAndTakesOverCorrections(@TempDir Path place) throws IOException {
        assertThatThrownBy(() -> new FakeCell(place, hosts(1, 2) + "coordinatorPort: 9999"))
                .hasMessage("h1: quorumfence-coordinator has failed: cannot listen");

        String corrected = hosts(1, 2) + "coordinatorPort: 8443\nagent: {profile: patient}\n";
        FakeCell fresh = new FakeCell(place, corrected);
        for (String host : List.of("h1", "h2")) {
            assertThat(fresh.read(host, "coordinator.yaml")).contains("port: 8443");
            assertThat(fresh.read(host, "agent.yaml")).contains("profile: patient");
            assertThat(fresh.read(host, AppliedFile.NAME)).contains("8443");
        }
        assertThat(fresh.read("h2", "tokens")).isEqualTo(fresh.read("h1", "tokens"));
        fresh.apply(corrected, FakeCell.PLAIN, false);
        assertThat(fresh.said).anyMatch(line -> line.contains("Nothing to do"));

        assertThat(new FakeCell(place, hosts(1, 2) + TTL).read("h1", "coordinator.yaml"))
                .as("a finished cell")
                .doesNotContain("ttl");
    }

    @Test
    void applyStoresNothingThatACoordinatorWouldRefuse() throws IOException {
        assertThatThrownBy(() -> apply("h1", FILE + "coordinator: {unknownKey: 1}"))
                .hasMessageContainingAll("h1", "unknownKey");
        assertThat(cell.read("h1", AppliedFile.NAME)).doesNotContain("unknownKey");
    }

    @Test
    void applyLeavesWorkToDoIfNoHostHasJoined() throws IOException {
        cell.hasNobodyJoined = true;
        assertThat(cell.apply(FILE, FakeCell.PLAIN, false)).isFalse();
        assertThat(said()).contains("No host has joined", "qf doctor").doesNotContain("Nothing to do");
    }

    @Test
    void theReportSaysWhatWouldChangeAndWhatHasChanged() throws IOException {
        for (boolean dryRun : List.of(true, false)) {
            JsonObject json = report(FILE + TTL, dryRun);
            assertThat(json.getMap()).containsEntry("changed", true).containsEntry("dryRun", dryRun);
            assertThat(json.getJsonArray("differences").encode()).contains("permit.ttl: unset -> 3m");
            assertThat(json.getJsonArray("steps").encode()).contains("restart the coordinator on h3");
        }
        assertThat(report(FILE + TTL, false).getMap()).containsEntry("changed", false);
    }

    private JsonObject report(String text, boolean dryRun) throws IOException {
        ApplyReport report = new ApplyReport();
        new CellApply(FakeCell.parse("cell.yaml", text), keys, cell, new Steps(dryRun, line -> {}, question -> true))
                .run(FakeCell.PLAIN, report);
        return new JsonObject(report.json(dryRun));
    }

    @Test
    void initCanBeRepeatedAfterAMistakeInTheCoordinatorsSettings(@TempDir Path place) throws IOException {
        assertThatThrownBy(() -> new FakeCell(place, hosts(1, 2) + "coordinator: {unknownKey: 1}"))
                .hasMessageContainingAll("h1", "unknownKey");

        FakeCell fresh = new FakeCell(place, hosts(1, 2) + TTL);
        for (String file : List.of("coordinator.yaml", AppliedFile.NAME)) {
            assertThat(fresh.read("h1", file)).contains("ttl: 3m").doesNotContain("unknownKey");
        }
        assertThat(fresh.file("h1", "coordinator.yaml.new")).doesNotExist();
    }

    @Test
    void onlyANewCellSwitchesHostsOnAgainByDefault() throws IOException {
        assertThat(cell.read("h2", "agent.yaml")).doesNotContain("switchOn");
        apply("h1", FILE + BMC);
        assertThat(cell.read("h2", "agent.yaml")).contains("switchOn: true");
        apply("h1", FILE + BMC.replace("{hosts:", "{switchOn: false, hosts:"));
        assertThat(cell.read("h2", "agent.yaml"))
                .as("release 0.4 refuses the key")
                .doesNotContain("switchOn");

        for (String host : ALL) {
            Path kept = cell.file(host, AppliedFile.NAME);
            Files.writeString(kept, Files.readString(kept).replace(",\"switchesOn\":true", ""));
        }
        apply("h1", FILE + BMC);
        assertThat(cell.read("h2", "agent.yaml")).as("a cell of release 0.4").doesNotContain("switchOn");
    }

    @Test
    void onlyANewCellWithOneNetworkFreezesByDefault() throws IOException {
        assertThat(actions()).containsOnly("freeze-or-stop");
        String own = FILE.replace("0.2}", "0.2, agent: {selfFence: {action: stop-vms}}}")
                .replace("0.3}", "0.3, agent: {watchdog: {kind: none}}}");
        apply("h1", own);
        assertThat(actions()).containsExactly("freeze-or-stop", "stop-vms", "");
        for (String host : List.of("h1", "h2", "h3")) {
            cell.erase(host);
            CellFile file = FakeCell.parse("f", own);
            new HostRejoin(file, keys, cell, steps()).run(file.host(host), false);
            assertThat(actions()).containsExactly("freeze-or-stop", "stop-vms", "");
        }

        String two = FILE.replaceAll("address: 127.0.0.(.)", "addresses: {a: 127.0.0.$1, b: 127.0.0.1$1}");
        CellFile onTwoNetworks = AppliedFile.NEW_CELL.withDefaults(FakeCell.parse("f", two));
        assertThat(new GeneratedFiles(onTwoNetworks).agentConfig().cell().freezes())
                .isFalse();
    }

    @Test
    void aNewHostFreezesUnlessItsCellIsOfAnEarlierRelease() throws IOException {
        String four = FILE.replace(hosts(1, 2, 3), hosts(1, 2, 3, 4));
        apply("h1", four);
        assertThat(cell.settings("h4", "agent.yaml").text("selfFence.action")).isEqualTo("freeze-or-stop");

        AppliedFile old = AppliedFile.parse(cell.read("h1", AppliedFile.NAME).replace(",\"freezes\":true", ""));
        assertThat(old.exists()).isTrue();
        assertThat(new GeneratedFiles(old.withDefaults(FakeCell.parse("f", four)))
                        .agentConfig()
                        .cell()
                        .freezes())
                .isFalse();
    }

    private List<String> actions() throws IOException {
        List<String> actions = new ArrayList<>();
        for (String host : ALL) {
            actions.add(cell.settings(host, "agent.yaml").text("selfFence.action"));
        }
        return actions;
    }

    @Test
    void lessProtectionIsNamedAndNeedsConsent() throws IOException {
        agrees = false;
        cell.budget = 0;
        assertThatThrownBy(() -> apply(
                        "h1", hosts(1, 2) + "coordinators: [h1]\nagent: {selfFence: {action: Log-Only, standIn: off}}"))
                .hasMessage("nothing was changed, because you did not agree");
        assertThat(said())
                .contains(
                        "h1: the VMs of a failed host no longer restart",
                        "no longer fences itself",
                        "loses its VMs when its agent stops",
                        "h3: a removed host",
                        "fewer coordinators");
        cell.budget = Integer.MAX_VALUE;
        assertThat(apply("h1", FILE + TTL)).doesNotContain("reduces protection");
    }

    @Test
    void enforceChecksFirstStopsAtAnUnsafeRestartAndKeepsEdits() throws IOException {
        Files.writeString(
                directory.resolve("h3/doctor"),
                Json.encode(List.of(new HostReport("h3", Finding.fail("ssh", "refused", "open it")))));
        Files.writeString(cell.file("h1", "agent.yaml"), cell.read("h1", "agent.yaml") + "rho: 7 # measured\n");
        RemoteShell unsafe = (host, script) -> {
            if (host.id().value().equals("h2") && script.contains("cell restart")) {
                throw StartException.unavailable("a host is being fenced");
            }
            return cell.run(host, script);
        };
        CellFile file = FakeCell.parse("f", FILE + "agent: {rho: 9}");
        CellEnforce enforce = new CellEnforce(file, unsafe, steps());

        assertThatThrownBy(() -> enforce.run(HookMode.WARN, Set.of())).hasMessageEndingWith("--ignore ssh");
        assertThat(cell.restarts).isEmpty();
        assertThatThrownBy(() -> enforce.run(HookMode.WARN, Set.of("ssh"))).hasMessage("a host is being fenced");
        assertThat(said()).contains("Stopped in step 2 of 3", "Repeat the command");
        new CellEnforce(file, cell, steps()).run(HookMode.WARN, Set.of("ssh"));
        assertThat(cell.restarts).isEqualTo(ALL);
        assertThat(cell.read("h1", "agent.yaml")).contains("mode: enforce", "mode: warn", "rho: 7 # measured");
    }

    @Test
    void theAppliedFileDoesNotUndoEnforce() throws IOException {
        apply("h1", FILE + "mode: shadow\n");
        new CellEnforce(FakeCell.parse("f", FILE), cell, steps()).run(HookMode.ENFORCE, Set.of());
        assertThat(apply("h2", stored("h2").text())).endsWith("Nothing to do.");
    }

    @Test
    void theFirstHostIsReplacedAlthoughTheKeysWereLostWithIt() throws IOException {
        cell.erase("h1");
        keys = new CellKeys(directory.resolve("new keys"));
        CellFile file = stored("h2").file();
        HostRejoin rejoin = new HostRejoin(file, keys, cell, steps());
        assertThatThrownBy(() -> rejoin.run(file.host("h1"), false)).hasMessageContaining("--replace-authority");

        rejoin.run(file.host("h1"), true);

        assertThat(cell.file("h3", "tls/ca.pem")).hasSameTextualContentAs(keys.shared("ca.pem"));
        assertThat(cell.read("h3", "agent.yaml")).contains("AnotherExample");
        assertThat(directory.resolve("h1/.config/quorumfence/token")).hasSameTextualContentAs(cell.keys.adminToken());
        assertThat(apply("h1", stored("h1").text())).endsWith("Nothing to do.");
        keys = cell.keys;
        assertThatThrownBy(() -> apply("h1", FILE.replace(hosts(1, 2, 3), hosts(1, 2, 3, 4))))
                .hasMessageContaining("other keys than the cell's");
    }

    @Test
    void aHostThatMissedANewAuthorityFollowsButBringsNoReplacedOneBack() throws IOException {
        cell.down.put("h3", MachineState.OFF);
        apply("h1", FILE, AUTHORITY);
        cell.down.clear();
        cell.cutOff.add("h3");
        cell.apply(FILE, FakeCell.PLAIN, true);
        assertThat(said()).contains("would trust the new authority on h3").doesNotContain("on h1");

        cell.down.put("h3", MachineState.OFF);
        keys = new CellKeys(directory.resolve("third"));
        apply("h1", FILE, AUTHORITY);
        cell.down.clear();
        assertThat(cell.apply(FILE, FakeCell.PLAIN, true)).isFalse();
        assertThat(said()).contains("authority is unfinished: name").doesNotContain("would");
    }

    @Test
    void theFencingKeyIsRotatedWithoutTheKeyDirectoryAndStaysAfterARejoin() throws IOException {
        String before = cell.read("h2", SshKeySteps.AUTHORIZED);
        Files.writeString(cell.file("h2", SshKeySteps.AUTHORIZED), "from=\"10.*\"," + before + "# ours");
        keys = CellKeys.NONE;
        cell.down.put("h3", MachineState.OFF);
        assertThatThrownBy(() -> apply("h2", FILE, SSH_KEY)).hasMessageContaining("Boot or remove h3");
        cell.down.clear();

        apply("h2", FILE, SSH_KEY);
        assertThat(cell.read("h2", SshKeySteps.AUTHORIZED))
                .startsWith("from=\"10.*\",restrict")
                .endsWith("# ours")
                .doesNotContain(before);

        cell.erase("h3");
        CellFile file = stored("h2").file();
        new HostRejoin(file, cell.keys, cell, steps()).run(file.host("h3"), false);
        assertThat(cell.read("h3", SshKeySteps.AUTHORIZED)).doesNotContain(before);
    }

    @Test
    void theCopyThatRelease04KeptOpensWhole() throws IOException {
        Released.unpack("fe2305f0.zip", directory.resolve("released"));
        AppliedFile copy = AppliedFile.parse(Files.readString(directory.resolve("released/cell.json")));

        assertThat(copy.shown()).startsWith("# Revision 2-18f5cde9").endsWith(TTL);
        assertThat(copy.recoveryDefaults()).containsEntry("migrationTransport", "tls");
        assertThat(copy.undoneBy(new CellText(copy.text().replace(TTL, ""), "kvm1", "/root/cell.yaml")))
                .containsExactly("coordinator.permit.ttl (changed from kvm2)");
    }
}
