package io.quorumfence.agent.admin.setup;

import static io.quorumfence.agent.admin.setup.FakeCell.hosts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.admin.setup.AgentView.MachineState;
import io.quorumfence.agent.admin.setup.AgentView.Standing;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.peer.PeerSettings;
import io.quorumfence.agent.peer.TlsFiles;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.testkit.Extended;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code qf cell apply} plans, refuses and leaves behind. CellApplyTest runs it on real hosts. */
@Extended
class CellApplyPlanTest {
    private static final String FILE = hosts(1, 2, 3);
    private static final ApplyOptions OVERWRITE =
            new ApplyOptions(true, false, false, Set.of(), Set.of(), false, false);
    private static final ApplyOptions RENEW = new ApplyOptions(false, true, false, Set.of(), Set.of(), false, false);
    private static final ApplyOptions ROTATE = new ApplyOptions(false, false, true, Set.of(), Set.of(), false, false);

    private static FakeCell model;

    @TempDir
    private Path directory;

    private FakeCell cell;

    @BeforeAll
    static void threeHosts(@TempDir Path place) throws IOException {
        model = new FakeCell(place, FILE);
    }

    @BeforeEach
    void aCopy() throws IOException {
        cell = new FakeCell(directory, model);
    }

    private String apply(String file, ApplyOptions options) throws IOException {
        cell.apply(file, options, false);
        return String.join("\n", cell.said);
    }

    private String apply(String file) throws IOException {
        return apply(file, FakeCell.PLAIN);
    }

    private Plan plan(String file, ApplyOptions options, Instant now) throws IOException {
        Steps silent = new Steps(true, line -> {}, question -> false);
        SurveyedCell state = new PlanRunner(FakeCell.parse("cell.yaml", file), cell.keys, cell, silent).survey();
        return CellApply.plan(state, Map.of(), options, now);
    }

    private Plan plan(String file) throws IOException {
        return plan(file, FakeCell.PLAIN, Instant.now());
    }

    private static List<String> steps(Plan plan) {
        return plan.steps().stream().map(Plan.Step::what).toList();
    }

    private void refuses(String file, ApplyOptions options, String... why) {
        cell.budget = 0;
        assertThatThrownBy(() -> apply(file, options))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll(why);
        cell.budget = Integer.MAX_VALUE;
    }

    private void append(String host, String file, String line) throws IOException {
        Files.writeString(cell.file(host, file), line + "\n", StandardOpenOption.APPEND);
    }

    @Test
    void aMatchingCellAndADryRunRunNoScript() throws IOException {
        cell.budget = 0;
        assertThat(apply(FILE)).endsWith("Nothing to do.");
        cell.vms.put("h2", 1);
        cell.apply(
                FILE + "agent: {profile: patient, alerts: {webhook: {url: 'https://a.example/secret'}}}", ROTATE, true);
        assertThat(String.join("\n", cell.said))
                .contains("h1, h2 and h3: profile: unset -> patient", "would make a new MAC key", "a failover may wait")
                .contains("  h2: an armed host takes the new deadlines only after a drain")
                .doesNotContain("secret");
        assertThat(cell.keys.shared(CellKeys.NEXT_MAC_KEY)).doesNotExist();
    }

    @Test
    void heldSettingsAreTakenAfterADrain() throws IOException {
        cell.behind.add("h2");
        cell.vms.put("h2", 1);
        assertThat(apply(FILE)).contains("h2: an armed host", "Nothing to do");
        cell.vms.clear();
        assertThat(steps(plan(FILE))).containsExactly("restart the agent on h2");
    }

    @Test
    void anEditOnAHostIsTakenIntoTheFileOrOverwrittenOnRequest() throws IOException {
        append("h2", "agent.yaml", "rho: 500 # measured");
        append("h1", "coordinator.yaml", "permit: {ttl: 300s}");
        refuses(FILE, FakeCell.PLAIN, "h2: agent.yaml was edited there (rho: 500)", "(permit.ttl: 5m)", "--overwrite");

        String kept = FILE.replace("127.0.0.2}", "127.0.0.2, agent: {rho: 500}}") + "coordinator: {permit: {ttl: 5m}}";
        apply(kept);
        assertThat(cell.restarts).containsExactly("h2");
        assertThat(cell.settings("h3", "coordinator.yaml").text("permit.ttl")).isEqualTo("5m");
        assertThat(plan(kept.replace("500", "600")).refusals()).isEmpty();

        append("h3", "agent.yaml", "rho: 7");
        apply(kept, OVERWRITE);
        assertThat(cell.settings("h3", "agent.yaml").get("rho")).isEmpty();
        assertThat(cell.file("h3", "agent.yaml.edited")).content().contains("rho: 7");
    }

    @Test
    void aCellOfAnEarlierReleaseKeepsItsModeAndScopeAndGetsAThirdCoordinator() throws IOException {
        for (String host : List.of("h1", "h2", "h3")) {
            Path agent = cell.file(host, "agent.yaml");
            Files.writeString(
                    agent,
                    Files.readString(agent)
                            .replace("shadow", "enforce")
                            .replace("'off'", "warn")
                            .replaceAll("selfFence.*\n", ""));
            Path applied = cell.file(host, AppliedFile.NAME);
            Files.writeString(applied, Files.readString(applied).replaceAll(",\\s*\"freezes\" ?: ?true", ""));
            Files.delete(cell.file(host, ".applied/agent.yaml"));
            Files.delete(cell.file(host, "coordinators"));
        }
        Files.delete(cell.file("h3", "coordinator.yaml"));
        refuses(FILE + "agent: {rho: 9, watchdog: {kind: none}}", FakeCell.PLAIN, "may have been edited", "kind");
        assertThat(plan(FILE + "agent: {rho: 9}").refusals()).isEmpty();

        assertThat(apply(FILE)).contains("start a coordinator on h3").doesNotContain("change agent.yaml");
        assertThat(apply(FILE)).endsWith("Nothing to do.");
    }

    @Test
    @Nightly
    void theHookFollowsTheMode() throws IOException {
        assertThat(apply(FILE + "mode: enforce")).contains("run the doctor", "hook.mode: off -> enforce");
        assertThat(plan(FILE).differences()).isEmpty();
        assertThat(plan(FILE + "agent: {hook: {mode: warn}}").differences())
                .containsExactly("h1, h2 and h3: hook.mode: enforce -> warn");
        assertThat(apply(FILE + "mode: shadow")).contains("failover is off", "hook.mode: enforce -> off");
    }

    @Test
    void refusesWhatARunningCellCannotTake() {
        refuses(FILE + "agent: {ports: {datagram: 7000}}", FakeCell.PLAIN, "cannot change while the cell runs");
        refuses(FILE.replace("127.0.0.3", "127.0.0.4"), FakeCell.PLAIN, "the cell knows h3 at");
        refuses(FILE.replace("c1", "c2"), FakeCell.PLAIN, "qf cell init");
        cell.down.put("h3", MachineState.LIVING);
        refuses(FILE, FakeCell.PLAIN, "h3: no route to host");
    }

    @Test
    void refusesAnotherHostsMachineAndACellWithoutCoordinators() throws IOException {
        refuses(hosts(1, 2, 3, 4) + "coordinators: [h4]", FakeCell.PLAIN, "no coordinator would be left");
        Files.writeString(cell.file("h3", "agent.yaml"), Files.readString(cell.file("h2", "agent.yaml")));
        refuses(FILE, OVERWRITE, "belongs to another cell or host");
    }

    @Test
    void anEditWhileTheCommandRunsIsKeptAndStopsIt() {
        RemoteShell editing = (host, script) -> {
            if (script.contains("cell restart")) {
                cell.run(FakeCell.parse("cell.yaml", FILE).host("h2"), "echo 'rho: 7' >>" + GeneratedFiles.AGENT);
            }
            return cell.run(host, script);
        };
        CellFile file = FakeCell.parse("cell.yaml", FILE + "agent: {rho: 9}");
        assertThatThrownBy(() -> new CellApply(file, cell.keys, editing, new Steps(false, line -> {}, question -> true))
                        .run(OVERWRITE, new ApplyReport()))
                .hasMessageContaining("has changed meanwhile");
        assertThat(cell.file("h2", "agent.yaml")).content().contains("rho: 7");
        assertThat(cell.restarts).containsExactly("h1");
    }

    /** A script that a killed command has sent goes on, and can end after the next command has read the file. */
    @Test
    void theSameChangeByAnEarlierCommandDoesNotStopIt() throws IOException {
        CellFile file = FakeCell.parse("cell.yaml", FILE + "agent: {rho: 9}");
        String before = Files.readString(cell.file("h2", "agent.yaml"));
        ConfigFile config = new ConfigFile(cell, file.host("h2"), "agent");
        Settings wanted = Settings.parse(before + "rho: 9\n").orElseThrow();
        config.replace(before, wanted, true);

        config.replace(before, wanted, true);

        assertThat(cell.file("h2", "agent.yaml")).content().contains("rho: 9");
        assertThat(cell.file("h2", "agent.yaml.edited")).hasContent(before);
    }

    @Test
    @Nightly
    void aReinstalledHostGetsItsOwnSettings() throws IOException {
        String file = FILE.replace("0.1}", "0.1, agent: {rho: 9, hook: {mode: warn}}}")
                .replace("0.2}", "0.2, agent: {watchdog: {device: /dev/watchdog1}}}");
        apply(file + "mode: enforce");
        Settings before = cell.settings("h2", "agent.yaml");
        CellFile parsed = FakeCell.parse("cell.yaml", file);
        new RemoteAgent(cell, parsed.host("h2")).retire();

        new HostRejoin(parsed, cell.keys, cell, new Steps(false, line -> {}, question -> true))
                .run(parsed.host("h2"), false);
        assertThat(cell.settings("h2", "agent.yaml").differences(before)).isEmpty();
    }

    @Test
    void anAgentOlderThan06IsUpgradedBeforeAnyChange() throws IOException {
        String changed = FILE + "agent: {rho: 9}";
        cell.packages.putAll(Map.of("h2", "0.5.0", "h3", "0.6.0"));
        refuses(changed, FakeCell.PLAIN, "the agent on h2 is older than 0.6; upgrade it to 0.6.0 first");

        cell.packages.put("h2", "0.6.0");
        cell.tooOld.add("h3"); // it has not restarted since it got its package
        refuses(changed, FakeCell.PLAIN, "the agent on h3 is older than 0.6");

        cell.tooOld.clear();
        cell.packages.put("h3", "0.5.0");
        cell.down.put("h3", AgentView.MachineState.OFF);
        cell.apply(changed, FakeCell.PLAIN, false);
        assertThat(cell.restarts).containsExactly("h1", "h2");
    }

    @Test
    @Nightly
    void keysAndMembersNeedCurrentAgentsButSettingsDoNot() throws IOException {
        cell.oldProcess.add("h3");
        String[] why = {"current agent on h3: run systemctl restart"};
        refuses(hosts(1, 2, 3, 4), FakeCell.PLAIN, why);
        refuses(hosts(1, 2), FakeCell.PLAIN, why);
        refuses(FILE, RENEW, why);
        refuses(FILE, ROTATE, why);
        apply(FILE + "agent: {rho: 9}");
        assertThat(cell.restarts).containsExactly("h1", "h2", "h3");
    }

    @Test
    @Nightly
    void aHostIsRemovedOnlyWithoutVmsOrProvenOff() throws IOException {
        cell.vms.put("h3", 2);
        refuses(hosts(1, 2), FakeCell.PLAIN, "to remove h3: it runs 2 VMs");
        cell.down.put("h3", MachineState.SILENT);
        refuses(hosts(1, 2), FakeCell.PLAIN, "qf host confirm-dead h3");
        cell.down.put("h3", MachineState.FENCED);
        refuses(hosts(1, 2), FakeCell.PLAIN, "--off h3");

        apply(hosts(1, 2), new ApplyOptions(false, false, true, Set.of("h3"), Set.of(), false, false));
        assertThat(cell.record).containsEntry("h3", Standing.REMOVED);
        assertThat(apply(hosts(1, 2))).endsWith("Nothing to do.");
        CellConfig left = GeneratedFiles.parse("h1", Files.readString(cell.file("h1", "agent.yaml")))
                .cell();
        assertThat(PeerSettings.of(left, 1, new TlsFiles(directory, directory, directory))
                        .doors())
                .as("recovery calls each peer, and a removed host has no address")
                .containsOnlyKeys(new HostId("h2"));

        cell.down.clear();
        apply(FILE);
        assertThat(cell.file("h3", "mac.key")).hasSameTextualContentAs(cell.file("h1", "mac.key"));
        assertThat(cell.record).containsEntry("h3", Standing.MEMBER);
    }

    @Test
    @Nightly
    void aHostThatIsOffCatchesUpLaterAndHoldsARotationBack() throws IOException {
        cell.down.put("h3", MachineState.OFF);
        refuses(FILE, ROTATE, "Boot or remove h3");
        assertThat(cell.apply(FILE + "agent: {rho: 9}", RENEW, false)).isFalse();
        cell.keys.makeNextMacKey();
        assertThat(apply(FILE + "agent: {rho: 9}")).contains("The rotation of the MAC key waits");

        cell.down.clear();
        assertThat(steps(plan(FILE + "agent: {rho: 9}")))
                .containsSequence(
                        "copy new certificates to h3",
                        "change agent.yaml and restart the agent on h3",
                        "restart the coordinator on h3",
                        "accept the new MAC key on h1, and restart its agent");
    }

    @Test
    @Nightly
    void certificatesAreRenewedBeforeTheyExpireAndOldAndNewAcceptEachOther() throws Exception {
        Instant late = Instant.now().plus(Duration.ofDays(3600));
        assertThat(plan(FILE, FakeCell.PLAIN, late.minus(Duration.ofDays(60))).steps())
                .isEmpty();
        assertThat(steps(plan(FILE, FakeCell.PLAIN, late)).get(0)).startsWith("renew the authority");

        var authority = KeyState.certificates(Files.readString(cell.file("h1", "tls/ca.pem")));
        var host = KeyState.certificates(Files.readString(cell.file("h1", "tls/host.pem")));
        apply(FILE, RENEW);
        var renewed = KeyState.certificates(Files.readString(cell.file("h1", "tls/host.pem")));
        assertThat(renewed).isNotEqualTo(host);
        renewed.get(0).verify(authority.get(0).getPublicKey());
        assertThat(directory.resolve("h1/.config/quorumfence/ca.pem"))
                .hasSameTextualContentAs(cell.keys.shared("ca.pem"));

        Files.move(cell.keys.directory(), directory.resolve("safe"));
        assertThat(plan(FILE, FakeCell.PLAIN, late).leftOver())
                .singleElement()
                .asString()
                .contains("--keys");
        assertThat(plan(FILE + "agent: {rho: 9}").refusals()).isEmpty();
        refuses(FILE, ROTATE, "--keys");
    }

    @Test
    void aNewCoordinatorGetsNoTokenThatAnotherHasLost() throws IOException {
        apply(FILE + "coordinators: [h1, h2]");
        assertThat(cell.runs("h3", "coordinator")).isFalse();
        append("h1", "tokens", "deleted gate sha256:" + "1".repeat(64) + " now");
        append("h1", "tokens", "revoked gate sha256:" + "2".repeat(64) + " now");
        append("h2", "tokens", "# revoked sha256:" + "2".repeat(64) + " revoked");

        assertThat(apply(FILE)).contains("The token deleted is missing on h2");
        assertThat(cell.file("h1", "tokens")).content().doesNotContain("revoked gate");
        assertThat(cell.file("h3", "tokens"))
                .content()
                .contains("admin operate")
                .doesNotContain(" gate ");
    }

    @Test
    void aLoneSurvivorRefusesARestartBeforeItWritesAndTakesOtherChanges() throws IOException {
        cell.isAloneWithoutMajority = true;
        cell.down.putAll(Map.of("h2", AgentView.MachineState.FENCED, "h3", AgentView.MachineState.FENCED));
        cell.vms.put("h1", 2);
        String ttl = "coordinator: {permit: {ttl: 3m}}\n";

        refuses(
                FILE + ttl + "agent: {rho: 9}",
                FakeCell.PLAIN,
                "nothing was changed",
                "the agent of h1 would have to restart");
        apply(FILE + ttl);
        assertThat(cell.settings("h1", "coordinator.yaml").text("permit.ttl")).isEqualTo("3m");
    }

    @Test
    void everyHostGetsAllHostKeysAndOneThatIsDownKeepsItsOwn() throws IOException {
        String before = Files.readString(cell.file("h2", "known_hosts"));
        assertThat(before.lines().skip(1)).hasSize(3).last().asString().startsWith("h3,127.0.0.3 ssh-ed25519 AAAA");

        Files.delete(cell.file("h1", "known_hosts"));
        cell.down.put("h3", AgentView.MachineState.FENCED);
        apply(FILE);
        assertThat(cell.file("h1", "known_hosts")).hasContent(before);
    }
}
