package io.quorumfence.coordinator.cloudstack;

import static io.quorumfence.coordinator.cloudstack.TestCloudServer.API_KEY;
import static io.quorumfence.coordinator.cloudstack.TestCloudServer.SECRET_KEY;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.quorumfence.coordinator.app.Coordinator;
import io.quorumfence.coordinator.cli.InProcessQf;
import io.quorumfence.coordinator.config.CloudStackSettings;
import io.quorumfence.coordinator.config.ConfigReader;
import io.quorumfence.coordinator.config.CoordinatorConfig;
import io.quorumfence.lab.ground.CellKeys;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.sim.cloudstack.TestCloud;
import io.quorumfence.testkit.Ports;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** From coordinator.yaml to {@code qf cloudstack}, against the test server. The cell's agents do not answer. */
class CloudStackChecksTest {
    @TempDir
    private static Path keys;

    @TempDir
    private Path directory;

    private TestCloudServer server;
    private JsonObject section;
    private JsonObject cell;

    @BeforeAll
    static void makeKeys() {
        CellKeys.make(keys).certify("coordinator", keys, "coordinator");
    }

    @BeforeEach
    void start() throws IOException {
        server = new TestCloudServer((vm, host) -> false);
        section = TestCloudServer.section(directory, server.url());
        String noAgent = "https://127.0.0.1:" + Ports.reserve(); // refused at once; a silent port costs a timeout
        cell = JsonObject.of("cell", "c1", "cloudstack", section)
                .put(
                        "agents",
                        List.of(
                                JsonObject.of("host", "h1", "url", noAgent, "aliases", List.of("192.0.2.1")),
                                JsonObject.of("host", "h2", "url", noAgent)));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private CoordinatorConfig config() throws IOException {
        JsonObject tls = JsonObject.of(
                "ca", keys + "/ca.pem", "certificate", keys + "/coordinator.pem", "key", keys + "/coordinator.key");
        JsonObject file = JsonObject.of("listen", JsonObject.of("port", 0), "cells", List.of(cell))
                .put("security", JsonObject.of("tls", tls))
                .put("access", JsonObject.of("anonymous", "operate"))
                .put("history", JsonObject.of("path", directory + "/history.db"));
        return ConfigReader.read(Files.writeString(directory.resolve("coordinator.yaml"), file.encode()));
    }

    private Command.Output check() throws IOException {
        try (Coordinator coordinator = Coordinator.start(config(), Optional.empty())) {
            return qf(coordinator, "cloudstack");
        }
    }

    private static Command.Output qf(Coordinator coordinator, String... words) {
        Command.Output said = InProcessQf.run(coordinator.port(), words);
        assertThat(said.out() + said.err()).doesNotContain(API_KEY, SECRET_KEY);
        return said;
    }

    @Test
    void theForecastFollowsHostTags() throws IOException {
        server.with(() -> {
            TestCloud.Host first = server.cloud.addHost("kvm1", "192.0.2.1");
            first.tags = "gpu,ssd";
            server.cloud.addHost("h2", "192.0.2.2").tags = "ssd";
            server.cloud.addVm(new UUID(1, 1).toString(), first).hostTag = "gpu";
            server.cloud.addVm(new UUID(1, 2).toString(), first).hostTag = "ssd";
            return first;
        });
        assertThat(check().out()).contains("1 of its 2 HA VMs would stay down", "host tags of its offering: gpu.");
    }

    @Test
    void theForecastFollowsLinstor() throws IOException {
        AtomicReference<String> nodes = new AtomicReference<>(nodes("192.0.2.1", "ONLINE", ""));
        HttpServer controller = HttpServer.create(new InetSocketAddress("127.0.0.2", 0), 0);
        controller.createContext("/v1/nodes", exchange -> {
            exchange.sendResponseHeaders(nodes.toString().contains("Unauthorized") ? 401 : 200, 0);
            exchange.getResponseBody().write(nodes.toString().getBytes(UTF_8));
            exchange.close();
        });
        controller.createContext("/health", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        controller.start();
        server.with(() -> {
            server.cloud.addVm(new UUID(1, 1).toString(), server.cloud.addHost("kvm1.example.org", "192.0.2.1"));
            server.cloud.addHost("h2", "192.0.2.2");
            return server.api.addPool(
                    "Linstor", "http://127.0.0.2:" + controller.getAddress().getPort());
        });
        try (Coordinator coordinator = Coordinator.start(config(), Optional.empty())) {
            assertThat(qf(coordinator, "cloudstack").out())
                    .contains("if h1 fails, CloudStack has room")
                    .doesNotContain("LINSTOR");
            nodes.set(nodes("127.0.0.2", "ONLINE", ""));
            mustForecast(coordinator, "127.0.0.2 of primary storage primary runs on kvm1");
            nodes.set(nodes("192.0.2.1", "OFFLINE", "EVICTED"));
            mustForecast(coordinator, "run linstor node restore h2");
            nodes.set(nodes("192.0.2.1", "OFFLINE", ""));
            mustForecast(coordinator, "LINSTOR has h2 as OFFLINE");
            nodes.set(nodes("192.0.2.1", "ONLINE", "EVACUATE"));
            mustForecast(coordinator, "LINSTOR has h2 as EVACUATE");
            nodes.set("[]");
            mustForecast(coordinator, "LINSTOR has no node h2");
            nodes.set("[{\"message\": \"Unauthorized: token invalid or not provided\"}]");
            assertThat(qf(coordinator, "cloudstack").out().replaceAll("\\s+", " "))
                    .contains("if h1 fails, CloudStack has room", "its nodes are not checked");
            assertThat(qf(coordinator, "status").out()).doesNotContain("LINSTOR");
            nodes.set("<html>");
            mustForecast(coordinator, "no list of nodes");
            controller.stop(0);
            mustForecast(coordinator, "does not answer the coordinator");
        } finally {
            controller.stop(0);
        }
    }

    private static String nodes(String addressOfKvm1, String stateOfH2, String flagOfH2) {
        return """
                [{"name": "kvm1", "connection_status": "ONLINE", "net_interfaces": [{"address": "%s"}]},
                 {"name": "h2", "connection_status": "%s", "flags": ["%s"]}]
                """.formatted(addressOfKvm1, stateOfH2, flagOfH2);
    }

    private static void mustForecast(Coordinator coordinator, String why) {
        assertThat(qf(coordinator, "plan", "--lose", "h1").out()).contains("1 would not fit", why);
        assertThat(qf(coordinator, "cloudstack").out()).contains(why, "an address that survives any host");
        assertThat(qf(coordinator, "status").out().replaceAll("\\s+", " "))
                .contains("an address that survives any host", "CloudStack would not", why);
    }

    /** h2 has room for all four VMs of h1, but only for two below the threshold. */
    @Test
    void theCheckThePlanAndTheStatusForecastAThreshold() throws IOException {
        server.with(() -> {
            TestCloud.Host first = server.cloud.addHost("kvm1", "192.0.2.1");
            TestCloud.Host second = server.cloud.addHost("h2", "192.0.2.2");
            second.memoryMiB = 10_240;
            second.otherMiB = 6_144;
            return IntStream.rangeClosed(1, 4)
                    .mapToObj(number -> server.cloud.addVm(new UUID(1, number).toString(), first))
                    .toList();
        });
        String setting = "cluster.memory.allocated.capacity.disablethreshold";
        try (Coordinator coordinator = Coordinator.start(config(), Optional.empty())) {
            assertThat(qf(coordinator, "cloudstack").out())
                    .contains("WARN  if h1 fails, 2 of its 4 HA VMs would stay down", setting + " (0.85)")
                    .doesNotContain("if h2 fails");
            assertThat(qf(coordinator, "status").out()).contains("vm-0004 (on h1): CloudStack would not", setting);
            Command.Output plan = qf(coordinator, "plan", "--lose", "h1");
            assertThat(plan.out()).contains("2 would restart, 2 would not fit", setting);
            assertThat(plan.code()).isEqualTo(1);

            server.with(() -> server.cloud.settings.put("mem.overprovisioning.factor", "1.2"));
            assertThat(qf(coordinator, "plan", "--lose", "h1").code()).isZero();
            assertThat(qf(coordinator, "cloudstack").out())
                    .contains("OK    if h1 fails, CloudStack has room for its 4");
            server.with(() -> server.api.broken.add("listRouters"));
            assertThat(qf(coordinator, "plan", "--lose", "h1").err()).contains("the VMs of kvm1 cannot be listed");
        }
    }

    @Test
    void aCloudThatIsSetUpRightPasses() throws IOException {
        server.with(() -> server.cloud.addHost("kvm1.example.org", "192.0.2.1"));
        server.with(() -> server.cloud.addHost("H2", "192.0.2.2"));
        section.put("dryRun", true);
        Command.Output said = check();
        assertThat(said.out())
                .contains("CloudStack 4.22.0.0 accepts the keys", "h1 is kvm1.example.org (192.0.2.1): Up, Enabled")
                .contains("h2 is H2", "NOTE  dry run", "no calls so far");
        assertThat(said.code()).as(said.out()).isZero();
    }

    @Test
    void namesEachProblemAndChangesNothing() throws IOException {
        TestCloud.Host first = server.with(() -> server.cloud.addHost("kvm1", "192.0.2.1"));
        server.with(() -> first.hostHa = true);
        server.with(() -> first.server = new TestCloud.Server("cloud2", "192.0.2.1"));
        server.with(() -> server.cloud.settings.put("restart.retry.interval", "60"));
        server.with(() -> server.api.denied.add("stopRouter"));
        server.with(() -> server.cloud.addHost("kvm2", "192.0.2.2"));
        server.with(() -> server.cloud.settings.put("vm.ha.enabled", "false"));
        server.with(() -> server.cloud.settings.put("ha.vm.restart.hostup", "false"));
        server.with(() -> server.api.denied.add("declareHostAsDegraded"));
        server.with(() -> server.api.denied.add("listServiceOfferings"));
        server.with(() -> server.api.version = "4.16.1.0");
        Command.Output said = check();
        assertThat(said.out())
                .contains("FAIL  CloudStack 4.16.1.0", "FAIL  the user may not call declareHostAsDegraded")
                .contains("FAIL  no KVM host in CloudStack has the name, the address or an alias of h2")
                .contains("FAIL  kvm2 (192.0.2.2) is in the cluster but not in the cell")
                .contains("FAIL  vm.ha.enabled is false", "WARN  Host HA may reset kvm1")
                .contains("gives up after 4 min", "set max.retries to 31", "restart each management server")
                .contains("WARN  management server cloud2 runs on h1", "no VM restarts for 150 s")
                .contains("WARN  the user may not call stopRouter", "may not call listServiceOfferings, so each router")
                .contains("set ha.vm.restart.hostup to true", "WARN  no call is made while");
        assertThat(said.code()).isEqualTo(1);
        assertThat(server.with(() -> server.api.changes.size())).isZero();
    }

    @Test
    void namesTheSettingThatForbidsForcedStops() throws IOException {
        server.with(() -> server.cloud.settings.put("allow.user.force.stop.vm", "false"));
        assertThat(check().out()).contains("WARN  allow.user.force.stop.vm is false");
        assertThat(server.requests).anyMatch(request -> "account1".equals(request.get("accountid")));
    }

    @Test
    void aWrongKeyFails() throws IOException {
        Files.writeString(directory.resolve("secret.key"), "wrong");
        assertThat(check().out()).contains("FAIL  CloudStack does not take our requests: error 401");
    }

    @Test
    void isOffWithoutTheSection() throws IOException {
        cell.remove("cloudstack");
        assertThat(check().err()).contains("no cloudstack section");
        assertThat(server.requests).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/", "/client", "/client/", "/client/api", "/client/api/"})
    void acceptsUsualSpellingsOfUrlsAndKeyFiles(String path) throws IOException {
        section.put("urls", List.of("https://cloud.example.org:8443" + path));
        Files.writeString(directory.resolve("secret.key"), " " + SECRET_KEY + "\r\n", UTF_16);
        CloudStackSettings read = config().cloudStack().values().iterator().next();
        assertThat(read.urls()).containsExactly(URI.create("https://cloud.example.org:8443/client/api"));
        assertThat(read.secretKey()).isEqualTo(SECRET_KEY);
        assertThat(config().toString()).doesNotContain(API_KEY, SECRET_KEY);
    }

    @ParameterizedTest
    @CsvSource({
        "urls, cloud.example.org, each must be like",
        "urls, https://cloud.example.org/client/api?apiKey=Api-Key_of-the-Test, each must be like",
        "apiKeyFile, Api-Key_of-the-Test, user can read",
        "secretKeyFile, /dev/null, on one line",
        "ca, /dev/null, no certificate",
        "secretKey, Secret-Key_of-the-Test, unknown key"
    })
    void refusesABadValueWithoutShowingAKey(String key, String value, String complaint) {
        section.put(key, key.equals("urls") ? List.of(value) : value);
        assertThatThrownBy(this::config)
                .hasMessageContainingAll("cloudstack", key, complaint)
                .hasMessageNotContainingAny(API_KEY, SECRET_KEY);
    }

    @Test
    void refusesASecondStarterOfVms() {
        cell.put("recovery", JsonObject.of("mode", "restart"));
        assertThatThrownBy(this::config).hasMessageContaining("both would start VMs");
    }
}
