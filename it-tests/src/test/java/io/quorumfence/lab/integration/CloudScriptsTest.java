package io.quorumfence.lab.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorumfence.lab.ground.Checkout;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The programs of integrations/ against prepared answers. The scenario {@code clouds} runs them on a real cell. */
@Timeout(120)
class CloudScriptsTest {
    private static final String SECRET = "planted-" + UUID.randomUUID();
    private static final String ZSTACK =
            "{\"vmUuid\":\"5f00\",\"targetHostIp\":\"10.0.0.1\",\"targetHostUuid\":\"9d1c\","
                    + "\"targetHostPassword\":\"" + SECRET + "\"}";
    private static final String HOST_XML = Base64.getEncoder()
            .encodeToString("<HOST><TEMPLATE><NAME>other</NAME></TEMPLATE><NAME><![CDATA[h1]]></NAME></HOST>"
                    .getBytes(StandardCharsets.UTF_8));

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> commandLines = new CopyOnWriteArrayList<>();
    private volatile int status = 201;
    private volatile String answer = "{'verdict':'ALLOW','level':'VMS_GONE'}";
    private HttpServer server;
    private String url;
    private Recipe recipe;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 5);
        server.createContext("/down", HttpExchange::close);
        server.createContext("/v1", exchange -> {
            requests.add(exchange.getRequestHeaders().getFirst("Authorization")
                    + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            ProcessHandle.current()
                    .descendants()
                    .forEach(child -> child.info().commandLine().ifPresent(commandLines::add));
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(answer.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        url = "http://127.0.0.1:" + server.getAddress().getPort();
        recipe = new Recipe(url).with("QF_PATIENCE", "0");
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "201 | {'verdict':'ALLOW','level':'HOST_GONE'} | true",
                "201 | DEAD | false",
                "202 | {'verdict':'PENDING'} | false",
                "409 | {'code':'host-alive','detail':'DEAD'} | false",
                "401 | {} | false",
                "500 | {'verdict':'ALLOW','level':'HOST_GONE'} | false"
            })
    void everyCloudHearsFencedOnlyOnAnAllow(int code, String body, boolean fenced) {
        status = code;
        answer = body;
        Recipe.Result line = new Recipe.Result(0, fenced ? "=====> DEAD <======\n" : "=====> ALIVE <=====\n", "");

        assertThat(run("", "cloudstack/kvmheartbeat.sh", "-h", "h1", "-r")).isEqualTo(line);
        assertThat(run("", "cloudstack/kvmvmactivity.sh", "-h", "h1", "-u", "")).isEqualTo(line);
        assertThat(run(HOST_XML, "opennebula/fence_host.sh").code()).isEqualTo(fenced ? 0 : 1);
        assertThat(pacemaker("off", "")).isEqualTo(fenced ? 0 : 1);
        assertThat(requests).hasSize(4).allMatch(request -> request.contains("\"host\":\"h1\""));
        assertThat(run(ZSTACK, "zstack/qf-zstack-fence").out())
                .contains(
                        "\"qemuConfirmedDead\":" + fenced,
                        "\"qemuStillAlive\":" + !fenced,
                        "\"targetHostUnreachable\":false");
    }

    @Test
    void pacemakerTakesStoppedVmsForOffOnlyWhenTold() {
        assertThat(List.of(pacemaker("off", ""), pacemaker("status", ""))).containsExactly(1, 0);
        assertThat(List.of(pacemaker("off", "vms_only=True"), pacemaker("status", "vms_only=1")))
                .containsExactly(0, 2);
    }

    @Test
    void zstackTriesTheHostsUuidNextAndNeverShowsThePassword() {
        status = 409;
        answer = "{'code':'unknown-host'}";
        for (String input : List.of(ZSTACK, ZSTACK.replace("}", ""), "\"" + SECRET + "\"")) {
            assertThat(run(input, "zstack/qf-zstack-fence").toString())
                    .contains("\"qemuStillAlive\":true")
                    .doesNotContain(SECRET);
        }
        assertThat(requests.toString() + commandLines)
                .containsSubsequence("10.0.0.1", "9d1c")
                .doesNotContain(SECRET);
    }

    @Test
    void readsItsSettingsAsksTheNextCoordinatorAndKeepsTheTokenOutOfArguments(@TempDir Path dir) throws IOException {
        Path token = Files.writeString(dir.resolve("the token"), SECRET + "\r\n");
        Path settings = Files.writeString(
                dir.resolve("client.conf"),
                "QF_COORDINATOR = " + url + "/down, " + url + "/ # two\r\nexport QF_TOKEN_FILE='" + token + "'");
        recipe.with("QF_COORDINATOR", "").with("QF_CLIENT_CONF", settings.toString());

        assertThat(run(HOST_XML, "opennebula/fence_host.sh").code()).isZero();
        assertThat(requests.get(0)).startsWith("Bearer " + SECRET + "{");
        assertThat(commandLines.toString()).contains("curl").doesNotContain(SECRET);
    }

    @Test
    void cloudStackHeartbeatsAndResetRequestsNeedNoCoordinator(@TempDir Path pool) {
        for (String script : List.of("kvmheartbeat.sh", "kvmsmpheartbeat.sh")) {
            assertThat(run("", "cloudstack/" + script, "-i", "nfs", "-p", "/x", "-m", pool.toString(), "-h", "10.0.0.1")
                            .code())
                    .isZero();
            assertThat(pool.resolve("KVMHA/hb-10.0.0.1")).content().matches("[0-9]{10}\n");
        }
        assertThat(run("", "cloudstack/kvmheartbeat.sh", "-m", pool + "/missing", "-h", "h1")
                        .code())
                .isNotZero();
        assertThat(run("", "cloudstack/kvmspheartbeat.sh", "-c")).isEqualTo(new Recipe.Result(0, "", ""));
        assertThat(requests).isEmpty();
    }

    @Test
    void theCloudStackScriptsSurviveAnUpgradeAndCanBeRemoved(@TempDir Path root) throws IOException {
        Path stock = Files.createDirectories(root.resolve("usr/share/cloudstack-common/scripts/vm/hypervisor/kvm"));
        Path properties =
                Files.createDirectories(root.resolve("etc/cloudstack/agent")).resolve("agent.properties");
        Path links = root.resolve("var/lib/quorumfence-cloudstack/kvm");
        Files.writeString(properties, "guid=1");
        Files.writeString(stock.resolve("kvmheartbeat.sh"), "stock");
        Files.writeString(stock.resolve("../versions.sh"), "one level up");
        Files.writeString(stock.resolve("../../pingtest.sh"), "two levels up");
        Files.writeString(stock.resolve("../../versions.sh"), "hidden");
        run("", "cloudstack/qf-cloudstack", "install", "--root", root.toString());
        Files.writeString(stock.resolve("kvmheartbeat.sh"), "upgraded");
        Files.writeString(stock.resolve("added.sh"), "added");
        run("", "cloudstack/qf-cloudstack", "install", "--root", root.toString());

        assertThat(properties).hasContent("guid=1\nkvm.scripts.dir=" + links);
        assertThat(links.resolve("added.sh")).hasContent("added");
        assertThat(links.resolve("versions.sh")).hasContent("one level up");
        assertThat(links.resolve("pingtest.sh")).hasContent("two levels up");
        assertThat(recipe.run("", links + "/kvmheartbeat.sh", "-h", "h1", "-r").out())
                .contains("DEAD");

        run("", "cloudstack/qf-cloudstack", "remove", "--root", root.toString());
        assertThat(properties).hasContent("guid=1");
        assertThat(links.resolve("kvmheartbeat.sh")).hasContent("upgraded");
    }

    private int pacemaker(String action, String option) {
        return run("action=" + action + "\nnodename=other\nplug=h1\n" + option, "pacemaker/fence_quorumfence")
                .code();
    }

    private Recipe.Result run(String input, String program, String... words) {
        return recipe.run(input, Checkout.find().home() + "/integrations/" + program, words);
    }
}
