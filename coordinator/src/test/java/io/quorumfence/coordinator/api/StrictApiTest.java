package io.quorumfence.coordinator.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorumfence.coordinator.cell.AgentCalls;
import io.quorumfence.coordinator.cell.AgentLimits;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.config.Configs;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.coordinator.gate.core.GateState;
import io.quorumfence.coordinator.history.History;
import io.quorumfence.coordinator.status.CellPictures;
import io.quorumfence.coordinator.status.core.CoordinatorCensus;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What the API takes and what it refuses, and that the contract says so. */
class StrictApiTest {
    private static final String VM = "11111111-2222-3333-4444-555555555555";

    @TempDir
    static Path directory;

    private static Rig rig;

    @BeforeAll
    static void start() {
        rig = new Rig(directory);
    }

    @AfterAll
    static void stop() {
        rig.close();
    }

    static Stream<Arguments> badBodies() {
        String good = "\"vm\":\"" + VM + "\",\"lastHost\":\"h1\",\"destination\":\"h2\"";
        return Stream.of(
                Arguments.of("", "the body must be a JSON object"),
                Arguments.of("{", "the body is not JSON"),
                Arguments.of("[]", "the body must be a JSON object"),
                Arguments.of("{" + good + "} {}", "the body is not JSON"),
                Arguments.of("{" + good + ",\"lasthost\":\"h3\"}", "field 'lasthost' is not known here"),
                Arguments.of("{" + good + ",\"vm\":\"" + VM + "\"}", "Duplicate field 'vm'"),
                Arguments.of("{\"lastHost\":\"h1\",\"destination\":\"h2\"}", "field 'vm' is missing"),
                Arguments.of("{\"vm\":null,\"lastHost\":\"h1\",\"destination\":\"h2\"}", "field 'vm' is missing"),
                Arguments.of("{\"vm\":\"1-2-3-4-5\",\"lastHost\":\"h1\",\"destination\":\"h2\"}", "no VM is named"),
                Arguments.of("{\"vm\":\"web\",\"lastHost\":\"h1\",\"destination\":\"h2\"}", "no VM is named"),
                Arguments.of("{\"vm\":7,\"lastHost\":\"h1\",\"destination\":\"h2\"}", "vm must be a text"),
                Arguments.of("{\"vm\":\"" + VM + "\",\"lastHost\":\"h 1\",\"destination\":\"h2\"}", "of a host"),
                Arguments.of("{\"vm\":\"" + VM + "\",\"lastHost\":\"h1\"}", "field 'destination' is missing"),
                Arguments.of("{" + good + ",\"siblings\":\"h3\"}", "siblings must be a list"),
                Arguments.of("{" + good + ",\"siblings\":[3]}", "siblings must hold host ids"),
                Arguments.of("{" + good + ",\"siblings\":[\"h1\"]}", "names the last host itself"),
                Arguments.of("{" + good + ",\"requestId\":\"a b\"}", "field 'requestId' must be"),
                Arguments.of(
                        "{" + good + ",\"requestId\":\"hook-run-1\"}",
                        "field 'requestId' must not begin with hook-start-, hook-run- or hook-move-"),
                Arguments.of("{" + good + ",\"requestId\":\"" + "x".repeat(65) + "\"}", "field 'requestId' must be"),
                Arguments.of("{" + good + ",\"priority\":-2147483648}", "priority must be a whole number from -1000"),
                Arguments.of("{" + good + ",\"wait\":20}", "wait must be a text"),
                Arguments.of("{" + good + ",\"wait\":\"61s\"}", "at most 60s"),
                Arguments.of("{" + good + ",\"wait\":\"-1s\"}", "at most 60s"),
                Arguments.of("{" + good + ",\"cell\":\"\"}", "field 'cell' must be a cell id"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("badBodies")
    void aBodyThatIsNotAsAgreedIsRefusedByName(String body, String why) {
        HttpResponse<String> answer = rig.send(rig.url(), "POST", "/v1/start-requests", body, "application/json");
        assertThat(answer.statusCode()).isEqualTo(400);
        JsonObject problem = new JsonObject(answer.body());
        assertThat(problem.getString("code")).isEqualTo("bad-request");
        assertThat(problem.getString("detail")).contains(why);
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            hosts/h1/release      | null                                      | not a JSON object
            hosts/h1/release      | []                                        | not a JSON object
            hosts/h1/release      | {"why":"w"}                               | by must be one line
            hosts/h1/release      | {"by":"b","why":" "}                      | why must be one line
            hosts/h1/confirm-dead | {"by":"b","host":"h1","counter":"1"}      | counter must be a whole number
            hosts/h1/evacuations  | {"priorities":{"web":1001}}               | priorities must be a whole number
            hosts/h1/evacuations  | {"places":[]}                             | places must be an object
            hosts/h1/evacuations  | {"destinations":["h2"],"vms":[]}          | vms must be a list of 1 to 500
            members/h1            | {"by":"b","why":"w","wish":"add","off":1} | off must be true or false
            vms/web/class         | {"by":"b","why":"w"}                      | 'class' is missing
            permits/1/end         | {"by":"b","idel":true}                    | 'idel' is not known
            hold                  | {"by":"b"}                                | 'for' is missing
            start-requests/batch  | {"requests":[null]}                       | requests must hold start requests
            """)
    void otherRoutesNameTheFieldToo(String path, String body, String why) {
        HttpResponse<String> answer = rig.send(rig.url(), "POST", "/v1/" + path, body, "application/json");
        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(new JsonObject(answer.body()).getString("detail")).contains(why);
    }

    @ParameterizedTest(name = "{0} {1} {2} -> {3}")
    @CsvSource({
        "POST, /v1/start-requests, text/plain, 415, unsupported-media-type",
        "PUT, /v1/start-requests, application/json, 405, method-not-allowed",
        "GET, /v1/start-requests, '', 405, method-not-allowed",
        "GET, /v2/hosts, '', 404, not-found",
        "GET, /v1/start-requests/never, '', 404, unknown-request",
        "GET, /v1/start-requests/never/events, '', 404, unknown-request",
        "DELETE, /v1/start-requests/never, '', 404, unknown-request",
        "GET, /v1/hosts/h9, '', 404, unknown-host",
        "GET, /v1/decisions?limit=0, '', 400, bad-request",
        "GET, /v1/decisions?limit=5000, '', 400, bad-request",
        "GET, /v1/decisions?limit=x, '', 400, bad-request"
    })
    void whatIsNotServedIsAProblemWithAStableCode(String method, String path, String type, int status, String code) {
        String body = method.equals("POST") || method.equals("PUT") ? "{}" : "";
        HttpResponse<String> answer = rig.send(rig.url(), method, path, body, type);
        assertThat(answer.statusCode()).isEqualTo(status);
        assertThat(answer.headers().firstValue("Content-Type")).hasValue("application/problem+json");
        assertThat(new JsonObject(answer.body()).getString("code")).isEqualTo(code);
    }

    /** Java's own parser would take it for another VM. */
    @Test
    void aVmWithADigitMissingIsNoOtherVm() {
        String path = "/v1/vms/" + VM.substring(1) + "/class";
        String body = "{\"class\":\"protected\",\"by\":\"somebody\",\"why\":\"in use\"}";
        HttpResponse<String> answer = rig.send(rig.url(), "POST", path, body, "application/json");
        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(new JsonObject(answer.body()).getString("detail")).contains("no VM is named");
    }

    @Test
    void aLargeBodyIsRefused() {
        HttpResponse<String> answer = rig.send(
                rig.url(), "POST", "/v1/start-requests", "{\"vm\":\"" + "x".repeat(20_000) + "\"}", "application/json");
        assertThat(answer.statusCode()).isEqualTo(413);
        assertThat(new JsonObject(answer.body()).getString("code")).isEqualTo("body-too-large");
    }

    /** The client of these tests asks to go over to HTTP/2 where it can. */
    @Test
    void nobodyGoesOverToHttp2InClearText() {
        assertThat(rig.get("/openapi.json").version()).isEqualTo(HttpClient.Version.HTTP_1_1);
    }

    @Test
    void theContractListsExactlyTheRoutesThatAreServed() throws Exception {
        JsonNode contract =
                JsonMapper.builder().build().readTree(rig.get("/openapi.json").body());
        List<String> promised = new ArrayList<>();
        contract.get("paths")
                .properties()
                .forEach(path -> path.getValue().fieldNames().forEachRemaining(method -> {
                    if (!method.equals("parameters")) {
                        promised.add(method.toUpperCase(java.util.Locale.ROOT) + " " + path.getKey());
                    }
                }));
        assertThat(promised).containsExactlyInAnyOrderElementsOf(served());
        assertThat(promised).hasSizeGreaterThan(8);
    }

    private static List<String> served() {
        GateState nothing = GateState.of(GatePolicy.standard(), Map.of(), List.of());
        AgentCalls calls =
                new AgentCalls(rig.vertx, rig.authority.files("coordinator"), AgentLimits.standard(), System::nanoTime);
        GateLoop gate = new GateLoop(rig.vertx, calls, System::nanoTime, nothing);
        History history = History.open(directory.resolve("unused.db"), 1, 60_000);
        try {
            ApiDocument document = ApiDocument.load();
            CellPictures pictures =
                    new CellPictures(gate, Map.of(), cell -> new CoordinatorCensus(List.of()), cell -> List.of());
            Router router = new GateApi(rig.vertx, gate, history, () -> "", document, pictures).router();
            new PermitApi(gate).mount(router);
            new RecoveryApi(gate, Map.of(), (cell, event) -> {}).mount(router);
            new TaskApi(gate, pictures).mount(router);
            AccessControl access = new AccessControl(Configs.OPEN, true, document, history);
            new LiveFeed(rig.vertx, gate, history, access, pictures, List::of).mount(router);
            new StatusApi(gate, pictures, history).mount(router);
            new HistoryApi(gate, history).mount(router);
            new CloudStackApi(gate, Map.of()).mount(router);
            new NotificationApi(Map.of()).mount(router);
            new PageFiles().mount(router);
            return access.protect(rig.vertx, router).getRoutes().stream()
                    .filter(route -> route.getPath() != null && route.methods() != null)
                    .flatMap(route -> route.methods().stream()
                            .map(method -> method + " " + route.getPath().replaceAll(":([a-z]+)", "{$1}")))
                    .toList();
        } finally {
            history.close();
        }
    }

    @Test
    void everyGetOfTheContractIsReallyServed() throws Exception {
        rig.ask(new JsonObject()
                .put("vm", VM)
                .put("lastHost", "h1")
                .put("destination", "h2")
                .put("requestId", "r1"));
        JsonObject fence = new JsonObject()
                .put("host", "h1")
                .put("vm", VM.replace('1', '9'))
                .put("requestId", "r1");
        rig.send(rig.url(), "POST", "/v1/fence-requests", fence.encode(), "application/json");
        JsonNode contract =
                JsonMapper.builder().build().readTree(rig.get("/openapi.json").body());
        contract.get("paths").fieldNames().forEachRemaining(path -> {
            // LivePageTest reads the page and its endless event stream.
            if (contract.get("paths").get(path).has("get")
                    && !List.of("/", "/assets/{file}", "/v1/live").contains(path)) {
                String real = path.replace("{id}", "r1").replace("{host}", "h1").replace("{vm}", VM);
                if (List.of("/v1/plan", "/v1/balance", "/v1/shutdown", "/v1/vms/{vm}/policy", "/v1/intents/{id}")
                                .contains(path)
                        || path.equals("/v1/catalog")) {
                    assertThat(rig.get(real).body()).contains("recovery-off");
                } else {
                    assertThat(rig.get(real).statusCode()).as(real).isEqualTo(200);
                }
            }
        });
    }

    @Test
    void theContractNamesEveryReasonCode() throws Exception {
        JsonNode contract =
                JsonMapper.builder().build().readTree(rig.get("/openapi.json").body());
        List<String> codes = new ArrayList<>();
        contract.at("/components/schemas/Refuse/properties/code/enum").forEach(code -> codes.add(code.asText()));
        assertThat(codes)
                .containsAll(Stream.of(Reason.values()).map(Reason::code).toList());
    }

    @Test
    void theContractAsYamlIsTheFileItself() {
        assertThat(rig.get("/openapi.yaml").body()).isEqualTo(ApiDocument.load().yaml());
    }
}
