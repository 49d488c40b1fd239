package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.daemon.StartConfig;
import io.quorumfence.config.RecoverySettings;
import io.quorumfence.config.RemoteStorage;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.config.TakeoverTime;
import io.quorumfence.coordinator.config.ConfigReader;
import io.quorumfence.coordinator.config.CoordinatorConfig;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.receiver.Receiver;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guide's cell files give configurations that the programs accept, and that do what the page says. */
class ExampleSitesTest {
    private static final Path PAGE = Path.of("../docs/guide/sites.md");
    private static final String CLOUDSTACK = "Three hosts with LINSTOR under CloudStack";
    private static final List<String> BLANK_HOST = List.of(
            "port 22",
            "package coordinator",
            "hostkey ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExampleExampleExampleExampleExampleExample1");

    @TempDir
    private Path directory;

    private record Site(String text, CellFile file, List<AgentConfig> agents, CoordinatorConfig coordinator) {}

    @Test
    void twoHostsWithANas() throws IOException {
        Site site = site("Two hosts with a NAS", 2);

        assertRestartsVmsWithBmcs(site);
        assertStatesTheTimeOfTheProof(site);
        assertThat(site.agents)
                .allSatisfy(agent -> assertThat(onlyStorage(agent).mount()).contains("/srv/quorum"));
    }

    @Test
    void threeHostsWithCeph() throws IOException {
        Site site = site("Three hosts with Ceph", 3);

        assertRestartsVmsWithBmcs(site);
        for (AgentConfig agent : site.agents) {
            var rados = (RemoteStorage.Rados) onlyStorage(agent).remote().orElseThrow();
            AgentConfig.Blocklisting guard = agent.blocklisting().orElseThrow();
            assertThat(site.text).contains("get-or-create client." + rados.user() + " ", "pool=" + rados.pool() + "'");
            assertThat(guard.user()).isEqualTo(rados.user());
            assertThat(guard.markOsdsDown()).isTrue();
            assertThat(guard.earlyProof()).isTrue();
            for (CellFile.Host host : site.file.hosts()) {
                assertThat(guard.hosts().get(host.id()))
                        .extracting(InetAddress::getHostAddress)
                        .containsExactly(host.addresses().get("storage"));
            }
        }
    }

    @Test
    void threeHostsWithLinstorUnderCloudStack() throws IOException {
        Site site = site(CLOUDSTACK, 3);

        assertStatesTheTimeOfTheProof(site);
        assertThat(site.coordinator.recovery()).isEmpty();
        assertThat(site.coordinator.cloudStack().values()).singleElement().satisfies(cloud -> {
            assertThat(cloud.urls()).hasSize(2);
            assertThat(cloud.apiKey()).isEqualTo("api");
            assertThat(cloud.secretKey()).isEqualTo("secret");
            assertThat(cloud.dryRun()).isFalse();
        });
        List<String> members = site.file.hosts().stream()
                .map(host -> "https://" + host.addresses().get("replication") + ":7379")
                .toList();
        assertThat(EtcdEntry.endpoints(StorageEntries.of(site.file))).isEqualTo(members);
        for (AgentConfig agent : site.agents) {
            var etcd = (RemoteStorage.Etcd) onlyStorage(agent).remote().orElseThrow();
            assertThat(etcd.endpoints()).isEqualTo(members);
            assertThat(agent.power().levels()).isEmpty();
            assertThat(agent.selfFence().lostAfter())
                    .as("stops VMs whose disks fail")
                    .isPresent();
        }
    }

    @Test
    void initNeedsCloudStacksKeysButNoTokensYet() throws IOException {
        String draft = new GeneratedFiles(site(CLOUDSTACK, 3).file).coordinatorDraft();
        Path etc = directory.resolve("keys/coordinator-kvm1");
        Path file = install(etc, "coordinator.yaml.new", draft);

        Files.delete(etc.resolve("tokens"));
        assertThat(ConfigReader.read(file).cloudStack()).hasSize(1);
        Files.delete(etc.resolve("cloudstack-api.key"));
        assertThatThrownBy(() -> ConfigReader.read(file)).hasMessageContaining("apiKeyFile");
    }

    /** A reader lists its words when it refuses another, so a new word needs no new case. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "receivers: [{name: a, type: mail, server: mx, from: a@b, to: [c@d], tls: WORD}]",
                "receivers: [{name: a, type: chat, urlFile: /u, severity: WORD}]",
                "receivers: [{name: a, type: chat, urlFile: /u, format: WORD}]",
                "recovery: {mode: WORD}",
                "recovery: {mode: restart, migrationTransport: WORD}",
                "recovery: {mode: restart, returnVms: WORD}",
                "recovery: {mode: restart, migrateAtShutdown: WORD}",
                "recovery: {mode: restart, migrationUnsafe: WORD}",
                "coordinator: {recovery: {mode: WORD}}",
                "coordinator: {siblings: WORD}",
                "agent: {hook: {mode: WORD}}",
                "agent: {profile: WORD}",
                "agent: {rejoin: WORD}",
                "agent: {power: {switchOn: WORD}}",
                "agent: {selfFence: {scope: WORD}}",
                "agent: {selfFence: {reaction: WORD}}",
                "agent: {selfFence: {standIn: WORD}}"
            })
    void everyWordOfAKeyReachesItsReaderUnquoted(String line) throws IOException {
        CellKeys keys = new CellKeys(directory.resolve("keys"));
        String refusal = String.valueOf(catchThrowable(() -> generated(line.replace("WORD", "nonsense"), keys)));
        List<String> words = List.of(between(refusal, "must be one of ", ";").split(", ", -1));
        assertThat(words).hasSizeGreaterThan(1);
        for (String word : words) {
            assertThat(generated(line.replace("WORD", word), keys))
                    .as("earlier releases do not take false for off")
                    .doesNotContain(": false");
        }
    }

    @Test
    void theFalseThatAnEarlierReleaseWroteForOffIsRead() throws IOException {
        CellKeys keys = new CellKeys(directory.resolve("keys"));
        String text = generated("receivers: [{name: a, type: mail, server: mx, from: a@b, to: [c@d], tls: off}]", keys);
        assertThat(text).contains("tls: off");
        Path etc = keys.directory().resolve("coordinator-kvm1");
        Path file = install(
                etc,
                "old.yaml",
                Files.readString(etc.resolve("coordinator.yaml")).replace(": off", ": false"));
        assertThat(ConfigReader.read(file).receivers().toString()).contains("tls=OFF");
    }

    /** Both files, after their programs have read them. */
    private static String generated(String line, CellKeys keys) throws IOException {
        CellFile file = CellFile.parse("cell.yaml", new CellText("""
                cell: c1
                storages: [/dev/q]
                hosts: [{host: kvm1, address: 127.0.0.1}, {host: kvm2, address: 127.0.0.2}]
                """ + line, "", "cell.yaml"));
        coordinator(file, keys);
        GeneratedFiles files = new GeneratedFiles(file);
        return files.coordinator() + files.agent(file.host("kvm1"), List.of());
    }

    private static void assertRestartsVmsWithBmcs(Site site) {
        assertThat(site.coordinator.recovery().values())
                .extracting(RecoverySettings::mode)
                .containsExactly(RecoverySettings.Mode.RESTART);
        for (AgentConfig agent : site.agents) {
            assertThat(agent.power().levels()).containsOnlyKeys(agent.cell().hosts());
            agent.power().levels().forEach((host, levels) -> {
                assertThat(levels.get(0).get(0).parameters())
                        .containsOnlyKeys("ip", "username", "lanplus", "cipher", "privlvl")
                        .containsEntry("ip", host.value().replace("kvm", "203.0.113.1"));
                assertThat(levels.get(0).get(0).secretFile()).isPresent();
            });
        }
    }

    private static void assertStatesTheTimeOfTheProof(Site site) {
        for (AgentConfig agent : site.agents) {
            long seconds =
                    Duration.ofNanos(TakeoverTime.shortestNs(agent.cell())).toSeconds();
            assertThat(site.text).contains("proof takes " + seconds + " s");
        }
    }

    private static StorageSpec onlyStorage(AgentConfig agent) {
        assertThat(agent.cell().storages()).hasSize(1);
        return agent.cell().storages().get(0);
    }

    /** Also checks what the page says of all sites. */
    private Site site(String heading, int hosts) throws IOException {
        String text = between(Files.readString(PAGE), "## " + heading + "\n", "\n## ");
        CellFile given =
                CellFile.read(Files.writeString(directory.resolve("cell.yaml"), between(text, "```yaml\n", "```")));
        List<HostSurvey> surveys = given.hosts().stream()
                .map(host -> new HostSurvey(host, BLANK_HOST))
                .toList();
        CellFile file =
                AppliedFile.NEW_CELL.withDefaults(given).withCoordinators(HostSurvey.coordinators(given, surveys));
        assertThat(file.coordinators()).hasSize(hosts).isEqualTo(file.hosts());

        CellKeys keys = new CellKeys(directory.resolve("keys"));
        List<AgentConfig> agents = new ArrayList<>();
        for (CellFile.Host host : file.hosts()) {
            keys.forAgent(host);
            Path yaml = install(
                    keys.directory().resolve(host.id().value()),
                    "agent.yaml",
                    new GeneratedFiles(file).agent(host, surveys));
            StartConfig start = StartConfig.checked(AgentConfigFile.explained(yaml, AgentProperties.none()));
            AgentConfig agent = start.explained().config();
            assertThat(start.warnings()).isEmpty();
            assertThat(agent.cell().planes()).hasSize(2);
            assertThat(agent.cell().watchdog()).isEqualTo(WatchdogKind.DEVICE);
            assertThat(agent.cell().reaction().on()).isTrue();
            agents.add(agent);
        }
        CoordinatorConfig coordinator = coordinator(file, keys);
        assertThat(coordinator.cells().get(file.cell())).hasSize(hosts);
        assertThat(coordinator.receivers().get(file.cell()))
                .extracting(Receiver::target)
                .singleElement()
                .isInstanceOf(Receiver.Mail.class);
        return new Site(text, file, agents, coordinator);
    }

    /** All coordinators get the same file. */
    private static CoordinatorConfig coordinator(CellFile file, CellKeys keys) throws IOException {
        keys.forCoordinator(file.host("kvm1"));
        Path etc = keys.directory().resolve("coordinator-kvm1");
        install(etc, "tokens", "");
        install(etc, "cloudstack-api.key", "api\n");
        install(etc, "cloudstack-secret.key", "secret\n");
        return ConfigReader.read(install(etc, "coordinator.yaml", new GeneratedFiles(file).coordinator()));
    }

    /** A machine's folder in the key directory stands for its /etc/quorumfence. */
    private static Path install(Path etc, String name, String text) throws IOException {
        return Files.writeString(etc.resolve(name), text.replace(GeneratedFiles.ETC, etc + "/"));
    }

    private static String between(String text, String start, String end) {
        assertThat(text).contains(start);
        return text.split(Pattern.quote(start), 2)[1].split(Pattern.quote(end), 2)[0];
    }
}
