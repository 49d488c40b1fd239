package io.quorumfence.coordinator.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.app.Coordinator;
import io.quorumfence.coordinator.config.Configs;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.SecuredCoordinator;
import io.quorumfence.coordinator.fake.TestAuthority;
import io.quorumfence.coordinator.history.History;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Authentication, roles, limits and the audit log, against a coordinator that serves TLS. */
class AccessTest {
    private static final String VM = "11111111-2222-3333-4444-555555555555";

    @TempDir
    static Path directory;

    private static Rig rig;
    private static SecuredCoordinator api;

    @BeforeAll
    static void start() {
        rig = new Rig(directory);
        api = new SecuredCoordinator(rig, directory, AccessConfig.DEFAULT_REQUESTS_PER_SECOND);
    }

    @AfterAll
    static void stop() {
        api.close();
        rig.close();
    }

    /** Each operation of the OpenAPI document, with the role that the document gives it. */
    private static Map<String, String> operations() {
        Map<String, String> roles = new LinkedHashMap<>();
        new JsonObject(ApiDocument.load().json())
                .getJsonObject("paths")
                .forEach(path -> ((JsonObject) path.getValue()).forEach(method -> {
                    if (method.getValue() instanceof JsonObject operation) {
                        roles.put(
                                method.getKey().toUpperCase(Locale.ROOT) + " "
                                        + path.getKey().replaceAll("\\{\\w+}", "7"),
                                operation.getString("x-role", method.getKey().equals("get") ? "read" : "operate"));
                    }
                }));
        return roles;
    }

    /** Does not wait for the body, which an event stream never ends. */
    private static int status(HttpClient client, String call, String... headers) {
        HttpRequest request = SecuredCoordinator.request(api.url(), call, "", headers);
        return client.sendAsync(
                        request,
                        info -> info.headers().allValues("Content-Type").contains("text/event-stream")
                                ? HttpResponse.BodySubscribers.mapping(
                                        HttpResponse.BodySubscribers.ofInputStream(), open -> "")
                                : HttpResponse.BodySubscribers.replacing(""))
                .join()
                .statusCode();
    }

    @Test
    void everyRouteAdmitsExactlyItsRoleAndTheHigherOnes() {
        List<String> order = List.of("public", "read", "gate", "operate");
        HttpClient client = api.client(null);
        assertThat(operations()).hasSizeGreaterThan(20).allSatisfy((call, needed) -> {
            assertThat(status(client, call) == 401)
                    .as("%s without a token", call)
                    .isEqualTo(!needed.equals("public"));
            for (Role role : Role.values()) {
                int status = status(client, call, "Authorization", "Bearer " + api.secret(role));
                assertThat(status).as("%s as %s", call, role).isNotIn(401, 405, 429, 500);
                assertThat(status == 403)
                        .as("%s as %s", call, role)
                        .isEqualTo(order.indexOf(role.word()) < order.indexOf(needed));
            }
        });
    }

    @ParameterizedTest
    @CsvSource({
        "GATE, POST /v1/hosts/h1/confirm-dead",
        "GATE, POST /v1/hosts/h1/confirm-dead/",
        "GATE, POST /v1/start-requests/../hosts//h1/%63onfirm-dead",
        "GATE, POST /v1/hosts/h1/release",
        "GATE, POST /v1/members/h1",
        "GATE, POST /v1/vms/7/class",
        "GATE, POST /v1/undocumented",
        "READ, POST /v1/start-requests",
        "READ, DELETE /v1/start-requests/7",
        "READ, POST /v1/permits/7/redeem"
    })
    void dangerousCallsNeedAHigherRoleHoweverTheyAreSpelt(Role role, String call) {
        assertThat(api.as(role, call, "{}").statusCode()).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({"Bearer", "Bearer qf_unknown", "Basic !!!", "Digest x"})
    void badCredentialsAreRefused(String header) {
        assertThat(api.send("GET /v1/hosts", "", "Authorization", header).statusCode())
                .isEqualTo(401);
    }

    @Test
    void aPreflightRequestIsRefused() {
        assertThat(api.send("OPTIONS /v1/hosts", "", "Access-Control-Request-Headers", "Authorization")
                        .statusCode())
                .isEqualTo(401);
    }

    @Test
    void theTokenMayBeThePasswordOfBasicAuthentication() {
        String pair =
                Base64.getEncoder().encodeToString(("any:" + api.secret(Role.GATE)).getBytes(StandardCharsets.UTF_8));
        assertThat(api.send("GET /v1/whoami", "", "Authorization", "basic " + pair)
                        .body())
                .isEqualTo("{\"name\":\"gate-user\",\"role\":\"gate\"}");
    }

    @Test
    void onlyListedCertificatesOfTheClientAuthorityHaveARole() {
        HttpClient cloud = api.client(rig.authority.files("cloud"));
        assertThat(status(cloud, "GET /v1/hosts")).isEqualTo(200);
        assertThat(status(cloud, "POST /v1/hosts/h1/release")).isEqualTo(403);
        assertThat(status(api.client(rig.authority.files("h1")), "GET /v1/hosts"))
                .isEqualTo(401);
        HttpClient stranger = api.client(new TestAuthority(directory).files("cloud"));
        assertThatThrownBy(() -> status(stranger, "GET /v1/hosts")).hasCauseInstanceOf(IOException.class);
    }

    @Test
    void theAgentAndTheHistoryLearnTheAuthenticatedCaller() {
        String call = "POST /v1/vms/" + VM + "/class";
        api.as(Role.OPERATE, call, "{\"class\":\"ignore\",\"by\":\"made-up\",\"why\":\"a test VM\"}");
        assertThat(rig.cell.agent("h1").words)
                .extracting(sent -> sent.getString("by"))
                .containsExactly("operate-user");
        JsonObject audit = new JsonObject(
                api.as(Role.READ, "GET /v1/audit?role=operate", "").body());
        assertThat(audit.getJsonArray("calls").getJsonObject(0).getMap())
                .containsAllEntriesOf(Map.of(
                        "by", "operate-user", "authenticated", true, "call", call, "status", 200, "why", "a test VM"));
    }

    @Test
    void aCallerOverItsRateDoesNotSlowOthers(@TempDir Path own) {
        try (SecuredCoordinator slow = new SecuredCoordinator(rig, own, 1)) {
            assertThat(IntStream.range(0, 100)
                            .anyMatch(i ->
                                    slow.as(Role.READ, "GET /v1/whoami", "").statusCode() == 429))
                    .isTrue();
            assertThat(IntStream.range(0, 1_000)
                            .anyMatch(i -> slow.send("GET /v1/whoami", "").statusCode() == 429))
                    .isTrue();
            assertThat(slow.as(Role.GATE, "GET /v1/whoami", "").statusCode()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:80, Origin: http://other.example, 403",
        "127.0.0.1:80, Origin: http://127.0.0.1:81, 403",
        "127.0.0.1:80, Origin: null, 403",
        "127.0.0.1:80, Sec-Fetch-Site: same-site, 403",
        "rebound.example:80, Origin: http://rebound.example:80, 403",
        "127.0.0.1:80, Origin: http://127.0.0.1:80, 404",
        "proxy.example, Sec-Fetch-Site: same-origin, 404",
        "coordinator.example, User-Agent: curl, 404"
    })
    void anOpenCoordinatorTakesNoChangeFromAnotherSite(String host, String header, String status) throws IOException {
        assertThat(statusLine("DELETE /v1/start-requests/none HTTP/1.1", "Host: " + host, header))
                .contains(status);
    }

    @Test
    void anOversizedBodyIsRefusedBeforeItIsSent() throws IOException {
        assertThat(statusLine(
                        "POST /v1/start-requests HTTP/1.1",
                        "Host: localhost",
                        "Content-Type: application/json",
                        "Content-Length: 1000000000"))
                .contains("413");
    }

    @Test
    void aBadEscapeInThePathIsABadRequest() throws IOException {
        assertThat(statusLine("GET /v1/%zz HTTP/1.1", "Host: localhost")).contains("400");
    }

    @Test
    void withoutAnAccessSectionACallerMayReadAndChangeNothing() {
        try (Coordinator bare =
                Coordinator.start(Configs.with(rig.config("bare.db"), Configs.BARE), Optional.empty())) {
            String url = Rig.url(bare);
            assertThat(rig.send(url, "GET", "/v1/whoami", "", "").body()).contains("\"read\"");
            assertThat(rig.send(url, "GET", "/v1/status", "", "").statusCode()).isEqualTo(200);
            for (String path : List.of("/v1/hosts/h1/confirm-dead", "/v1/start-requests")) {
                var refused = rig.send(url, "POST", path, "application/json", "{}");
                assertThat(refused.statusCode()).as(path).isEqualTo(403);
                assertThat(refused.body()).contains("Set access.tokens");
            }
        }
    }

    @Test
    void onlyAnUnprotectedPortBeyondLoopbackWarns() {
        History history = History.open(directory.resolve("warnings.db"), 1, 60_000);
        history.close();
        ApiDocument document = ApiDocument.load();
        AccessConfig plain = new AccessConfig(null, api.tokenFile, null, Map.of(), Role.READ, 1);
        assertThat(new AccessControl(Configs.OPEN, true, document, history).warnings())
                .isEmpty();
        assertThat(new AccessControl(Configs.OPEN, false, document, history).warnings())
                .singleElement()
                .asString()
                .contains("no authentication");
        assertThat(new AccessControl(plain, false, document, history).warnings())
                .singleElement()
                .asString()
                .contains("without TLS");
    }

    /** Sends only a request's head, to the coordinator without authentication. */
    private static String statusLine(String... head) throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), URI.create(rig.url()).getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write((String.join("\r\n", head) + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
        }
    }
}
