package io.quorumfence.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.AgentLimits;
import io.quorumfence.coordinator.cell.TlsFiles;
import io.quorumfence.coordinator.fake.TestAuthority;
import io.quorumfence.model.CellId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code coordinator.yaml}: the shipped file, and one clear line for each fault. */
class ConfigReaderTest {
    @TempDir
    Path directory;

    private String shipped = "";

    @BeforeEach
    void shippedFileWithFilesThatExist() throws IOException {
        TlsFiles files = new TestAuthority(directory).files("coordinator");
        shipped = Files.readString(root().resolve("conf/coordinator.yaml"))
                .replace(
                        "/etc/quorumfence/tokens",
                        Files.createFile(directory.resolve("tokens")).toString())
                .replace("/etc/quorumfence/tls/ca.pem", files.ca().toString())
                .replace(
                        "/etc/quorumfence/tls/coordinator.pem",
                        files.certificate().toString())
                .replace("/etc/quorumfence/tls/coordinator.key", files.key().toString());
    }

    private static Path root() {
        Path at = Path.of("").toAbsolutePath();
        while (!Files.isDirectory(at.resolve("shared-model"))) {
            at = Objects.requireNonNull(at.getParent());
        }
        return at;
    }

    private CoordinatorConfig read(String text) throws IOException {
        return ConfigReader.read(Files.writeString(directory.resolve("coordinator.yaml"), text));
    }

    @Test
    void recoveryIsOffUntilConfiguredAndNeedsFrequentPolls() throws IOException {
        String on = shipped.replace("mode: \"off\"", "mode: Restart");
        assertThat(read(shipped.replace("\"off\"", "off")).recovery()).isEmpty();
        assertThat(read(on).recovery()).containsValue(RecoverySettings.standard(RecoverySettings.Mode.RESTART));
        assertThatThrownBy(() -> read(on.replace("rest: 1s", "rest: 5s"))).hasMessageContaining("polling.rest");
    }

    @Test
    void readsTheLongestPauseOfAMigration() throws IOException {
        String on = shipped.replace("mode: \"off\"", "mode: restart");
        assertThat(read(on.replace("MaxPause: 2s", "MaxPause: 8s")).recovery().values())
                .extracting(settings -> settings.moves().maxPause())
                .containsExactly(Duration.ofSeconds(8));
        assertThatThrownBy(() -> read(on.replace("MaxPause: 2s", "MaxPause: 5m")))
                .hasMessageContaining("migrationMaxPause");
    }

    @Test
    void theShippedFileIsWhatItSaysAboutDefaults() throws IOException {
        CoordinatorConfig full = read(shipped);
        assertThat(full.listen().isLoopback()).isTrue();
        assertThat(full.cells().get(new CellId("lab1")))
                .hasSize(3)
                .allSatisfy(agent -> assertThat(agent.url()).startsWith("https://10.77.1."));
        int from = shipped.indexOf("listen:");
        int to = shipped.indexOf("# The cells");
        String least = shipped.substring(0, from) + shipped.substring(to, shipped.indexOf("# The history"));
        CoordinatorConfig defaults = read(least);
        assertThat(full.access().networkWarnings()).isEmpty();
        assertThat(defaults).isEqualTo(Configs.with(full, Configs.BARE));
        assertThat(defaults.limits()).isEqualTo(AgentLimits.standard());
        assertThat(defaults.permitTtl()).isEqualTo(Duration.ofMinutes(2));
    }

    @ParameterizedTest(name = "{1} -> {2}")
    @CsvSource(delimiter = '|', textBlock = """
            port: 8080          | prot: 8080              | unknown key 'prot' in listen; did you mean 'port'?
            listen:             | listne:                 | unknown key 'listne'
            port: 8080          | port: eighty            | listen.port: 'eighty' must be a whole number, 0 to 65535
            port: 8080          | port: 70000             | listen.port: '70000' must be a whole number, 0 to 65535
            port: 8080          | port: '80 80'           | listen.port: '80 80' must be a whole number
            - cell: lab1        | - sell: lab1            | unknown key 'sell' in cells[0]; did you mean 'cell'?
            - cell: lab1        | - cell: 'a b'           | cells[0].cell: cell id 'a b'
            {host: h2,          | {host: h1,              | cells[0].agents[1].host: 'h1' is listed twice in cell lab1
            {host: h2,          | {host: '',              | cells[0].agents[1].host: must be a single value
            {host: h2,          | {host: h_2,             | cells[0].agents[1].host: host id 'h_2' must be
            https://10.77.1.2   | http://10.77.1.2        | cells[0].agents[1].url: must be https://ADDRESS:PORT
            10.77.1.2:7443      | 10.77.1.2:7443/v1       | cells[0].agents[1].url: must be https://ADDRESS:PORT
            10.77.1.2:7443      | u:p@10.77.1.2           | cells[0].agents[1].url: must be https://ADDRESS:PORT
            ttl: 2m             | ttl: 2h                 | permit.ttl: 120m is out of range, 5s to 60m
            ttl: 2m             | ttl: 1s                 | permit.ttl: 1s is out of range, 5s to 60m
            rest: 1s            | rest: 50ms              | polling.rest: 50ms is out of range, 100ms to 30s
            busy: 100ms         | busy: 1s, rest: 200ms   | is not YAML
            status: 1s          | status: 5s              | timeouts.status: 5s is out of range, 100ms to 2s
            permit: 3s          | permits: 3s             | unknown key 'permits' in timeouts
            port: 8080          | 'port: 1\\n  port: 2'   | is not YAML
            """)
    void aFaultIsOneLineThatNamesTheKey(String wrongAt, String instead, String line) {
        assertThat(shipped).contains(wrongAt);
        String text = shipped.replaceFirst(
                java.util.regex.Pattern.quote(wrongAt),
                instead.replace("\\n", "\n").replace("$", "\\$"));
        assertThatThrownBy(() -> read(text)).isInstanceOf(ConfigFault.class).satisfies(fault -> {
            assertThat(fault.getMessage()).startsWith("coordinator.yaml: ").contains(line);
            assertThat(String.valueOf(fault.getMessage()).lines()).hasSize(1);
        });
    }

    @Test
    void busyMustNotBeLongerThanRestAndBothAreShown() {
        String text = shipped.replace("rest: 1s", "rest: 200ms").replace("busy: 100ms", "busy: 300ms");
        assertThatThrownBy(() -> read(text))
                .hasMessageContaining("polling.busy: 300ms must not be longer than polling.rest (200ms)");
    }

    @Test
    void aMissingFileIsNamed() {
        assertThatThrownBy(() -> ConfigReader.read(directory.resolve("nowhere.yaml")))
                .hasMessageContaining("nowhere.yaml: there is no such file");
    }

    /** After a loss of power a host's clock may be behind for a while: no reason to stay away for ever. */
    @ParameterizedTest
    @ValueSource(ints = {-2, 2})
    void aCertificateThatIsWrongByTheCalendarOnlyIsTaken(int days) throws IOException {
        TlsFiles files = new TestAuthority(directory, Instant.now().plus(days, ChronoUnit.DAYS)).files("coordinator");
        CoordinatorConfig config = read(shipped.replaceFirst("(?m)^    ca: .*", "    ca: " + files.ca())
                .replaceFirst("certificate: .*", "certificate: " + files.certificate())
                .replaceFirst("key: .*", "key: " + files.key()));
        assertThat(config.tls()).isEqualTo(files);
    }

    @Test
    void tlsFilesThatAreMissingOrOfAnotherKindAreNamed() throws IOException {
        TlsFiles files = new TestAuthority(directory).files("coordinator");
        assertThatThrownBy(() -> read(shipped.replaceFirst("certificate: .*", "certificate: /nowhere.pem")))
                .hasMessageContaining("security.tls.certificate: names /nowhere.pem, which is not a readable file");
        assertThatThrownBy(() -> read(shipped.replaceFirst("certificate: .*", "certificate: " + files.key())))
                .hasMessageContaining("holds no certificate in PEM form");
        assertThatThrownBy(() -> read(shipped.replaceFirst("key: .*", "key: " + files.certificate())))
                .hasMessageContaining("is not a private key in PKCS8 PEM form");
    }

    @Test
    void anAliasNamesOneHostOnly() throws IOException {
        String text = shipped.replace("kvm1.example.org", "kvm_1, 10.0.0.1");
        assertThat(read(text).cells().get(new CellId("lab1")))
                .filteredOn(agent -> agent.isNamed("KVM_1"))
                .hasSize(1);
        assertThatThrownBy(() -> read(text.replace("kvm_1", "10.77.1.2")))
                .hasMessageContaining("alias '10.77.1.2' of host h1 also names host h2");
    }
}
