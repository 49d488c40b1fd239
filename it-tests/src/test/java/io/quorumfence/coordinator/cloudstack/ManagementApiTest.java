package io.quorumfence.coordinator.cloudstack;

import static io.quorumfence.coordinator.cloudstack.TestCloudServer.API_KEY;
import static io.quorumfence.coordinator.cloudstack.TestCloudServer.SECRET_KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.coordinator.config.CloudStackSettings;
import io.quorumfence.lab.ground.CellKeys;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.model.VmId;
import io.quorumfence.sim.cloudstack.TestCloud;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client against the test server over HTTP, and its signatures against Debian's client {@code cs}. */
class ManagementApiTest {
    private static final String CS = "/usr/bin/cloudstack";
    private static final String AWKWARD = "Two Words + more: a=b&c/d*e 100% \"q\" [x]";

    private final Vertx vertx = Vertx.vertx();
    private final TestCloudServer server = new TestCloudServer((vm, host) -> false);
    private final TestCloud.Host host = server.with(() -> server.cloud.addHost("kvm1", "192.0.2.1"));
    private final ManagementApi api = api(SECRET_KEY, server.url());

    ManagementApiTest() throws IOException {}

    @AfterEach
    void stop() {
        server.close();
        await(vertx.close());
    }

    private ManagementApi api(String secretKey, String... urls) {
        return new ManagementApi(new HttpManagementLink(
                vertx,
                new CloudStackSettings(Stream.of(urls).map(URI::create).toList(), API_KEY, secretKey, null, false)));
    }

    private static <T> T await(Future<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }

    private Command.Output cs(Path directory, String secretKey, String... words) throws IOException {
        assumeTrue(Files.isExecutable(Path.of(CS)), "skipped: cs is not installed");
        Path config = Files.writeString(
                directory.resolve("cloudstack.ini"),
                "[cloudstack]\nendpoint = %s\nkey = %s\nsecret = %s\n".formatted(server.url(), API_KEY, secretKey));
        // Without the environment, cs knows of no other server and of no proxy.
        return Command.of("env", "-i", "-C", directory, "HOME=" + directory, "LC_ALL=C.UTF-8")
                .with("CLOUDSTACK_CONFIG=" + config, CS)
                .with((Object[]) words)
                .run();
    }

    @Test
    void signsAsDebiansClientDoes(@TempDir Path directory) throws IOException {
        Command.Output said = cs(directory, SECRET_KEY, "--post", "listHosts", "keyword=" + AWKWARD);
        assertThat(said.out()).as(said.err()).contains("kvm1");
        Map<String, String> theirs = new HashMap<>(server.requests.get(0));
        String signature = theirs.remove("signature");
        assertThat(HttpManagementLink.signature(theirs, SECRET_KEY)).isEqualTo(signature);

        await(api.request("listHosts", Map.of("keyword", AWKWARD)));
        assertThat(server.requests.get(1))
                .containsEntry("keyword", AWKWARD)
                .containsOnlyKeys(server.requests.get(0).keySet());
    }

    @Test
    void debiansClientUnderstandsTheTestServersJobsAndRefusals(@TempDir Path directory) throws IOException {
        assertThat(cs(directory, "wrong", "listHosts").out()).contains("401");
        assertThat(cs(directory, SECRET_KEY, "declareHostAsDegraded", "id=" + host.id)
                        .out())
                .contains("cannot declare a host in status Up");
    }

    @Test
    void aRefusedSignatureIsAnErrorWithoutTheKey() {
        assertThatThrownBy(() -> await(api("wrong", server.url()).request("listHosts", Map.of())))
                .hasMessageContaining("error 401: unable to verify KEY");
    }

    @Test
    void readsEveryPage() {
        for (int number = 2; number <= 5; number++) {
            String name = "kvm" + number;
            server.with(() -> server.cloud.addHost(name, "192.0.2.9"));
        }
        assertThat(await(new CloudStackCalls(api).hosts(any -> false)))
                .extracting(found -> found.name())
                .containsExactly("kvm1", "kvm2", "kvm3", "kvm4", "kvm5");
    }

    @Test
    void waitsForAJobAndReportsItsFailure() {
        server.with(() -> server.api.queueMs = 500);
        assertThatThrownBy(() -> await(api.change("declareHostAsDegraded", Map.of("id", host.id))))
                .hasMessageContaining("error 431: cannot declare a host in status Up");
        server.with(() -> host.state = "Alert");
        await(api.change("declareHostAsDegraded", Map.of("id", host.id)));
        assertThat(server.with(() -> host.resourceState)).isEqualTo("Degraded");
    }

    @Test
    void anUnknownVmIsNoErrorButAMissingPermissionIs() {
        VmId router = new VmId(new UUID(1, 1));
        assertThat(await(new CloudStackCalls(api).vm(router, any -> true))).isEmpty();
        server.with(() -> server.api.denied.add("listVirtualMachines"));
        assertThatThrownBy(() -> await(new CloudStackCalls(api).vm(router, any -> true)))
                .hasMessageContaining("error 432");
    }

    @Test
    void trustsOnlyTheNamedAuthorityAndTheServersOwnName(@TempDir Path directory) {
        CellKeys keys = CellKeys.make(directory);
        keys.certify("localhost", directory, "server");
        PemKeyCertOptions pair =
                new PemKeyCertOptions().addCertPath(directory + "/server.pem").addKeyPath(directory + "/server.key");
        int port = await(vertx.createHttpServer(
                                new HttpServerOptions().setSsl(true).setKeyCertOptions(pair))
                        .requestHandler(request -> request.response().end("{\"response\": {\"count\": 7}}"))
                        .listen(0, "127.0.0.1"))
                .actualPort();
        BiFunction<String, Path, Integer> count = (name, ca) -> {
            List<URI> urls = List.of(URI.create("https://" + name + ":" + port + "/client/api"));
            ManagementLink link =
                    new HttpManagementLink(vertx, new CloudStackSettings(urls, API_KEY, SECRET_KEY, ca, false));
            return await(new ManagementApi(link).request("listHosts", Map.of())).getInteger("count");
        };
        assertThat(count.apply("localhost", keys.authorityCertificate())).isEqualTo(7);
        assertThatThrownBy(() -> count.apply("localhost", null)).hasMessageContaining("SSL");
        assertThatThrownBy(() -> count.apply("127.0.0.1", keys.authorityCertificate()))
                .hasMessageContaining("SSL");
    }

    /** As LINSTOR 1.34 with tokens: its HTTP port sends {@code /v1} on to HTTPS, unless that is switched off. */
    @Test
    void aSecuredLinstorControllerAnswersWhileItIsHealthy(@TempDir Path directory) {
        CellKeys.make(directory).certify("localhost", directory, "server");
        PemKeyCertOptions pair =
                new PemKeyCertOptions().addCertPath(directory + "/server.pem").addKeyPath(directory + "/server.key");
        AtomicInteger health = new AtomicInteger();
        Handler<HttpServerRequest> api = request -> request.response()
                .setStatusCode(request.path().equals("/health") ? health.get() : 401)
                .end();
        URI https = serve(new HttpServerOptions().setSsl(true).setKeyCertOptions(pair), api);
        URI redirecting = serve(new HttpServerOptions(), request -> {
            if (request.path().startsWith("/v1")) {
                request.response()
                        .setStatusCode(302)
                        .putHeader("Location", https + request.path())
                        .end();
            } else {
                api.handle(request);
            }
        });
        ManagementLink link = new HttpManagementLink(vertx, new CloudStackSettings(List.of(), "", "", null, false));

        for (URI controller : List.of(serve(new HttpServerOptions(), api), redirecting, https)) {
            health.set(200);
            assertThat(await(link.probe(controller))).isEmpty();
            health.set(500);
            assertThatThrownBy(() -> await(link.probe(controller))).hasMessageContaining("500");
        }
    }

    private URI serve(HttpServerOptions options, Handler<HttpServerRequest> handler) {
        int port = await(vertx.createHttpServer(options).requestHandler(handler).listen(0, "127.0.0.1"))
                .actualPort();
        return URI.create((options.isSsl() ? "https" : "http") + "://127.0.0.1:" + port);
    }

    @Test
    void turnsToTheNextServerAfterAFailure() {
        ManagementApi two = api(SECRET_KEY, server.url().replace("/client/", "/other/"), server.url());
        assertThatThrownBy(() -> await(two.request("listHosts", Map.of())))
                .hasMessageContaining("/other/api: status 404, and no answer of CloudStack's API");
        assertThat(await(two.list("listHosts", "host", Map.of()))).hasSize(1);
    }
}
