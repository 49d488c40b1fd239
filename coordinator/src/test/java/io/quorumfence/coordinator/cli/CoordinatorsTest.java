package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which coordinators {@code qf} tries, and what it sends to the next one. */
class CoordinatorsTest {
    private static final int DROP = 0;

    @TempDir
    private Path host;

    private final List<HttpServer> servers = new ArrayList<>();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final List<String> notes = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    /** Answers reads and changes with these statuses. */
    private String server(String name, int read, int change) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", call -> {
            calls.add(name + " " + call.getRequestMethod() + " " + call.getRequestURI());
            int status = call.getRequestMethod().equals("GET") ? read : change;
            if (status != DROP) {
                call.sendResponseHeaders(status, 0);
                call.getResponseBody().write(JsonObject.of("by", name).encode().getBytes(StandardCharsets.UTF_8));
            }
            call.close();
        });
        server.start();
        servers.add(server);
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private String stopped() throws IOException {
        String url = server("stopped", 200, 200);
        servers.remove(servers.size() - 1).stop(0);
        return url;
    }

    private Credentials files() {
        return new Credentials(Map.of("HOME", host.toString(), "QF_ETC", host.toString()));
    }

    private CoordinatorClient client(String... urls) {
        return new CoordinatorClient(Coordinators.named("test", String.join(",", urls)), files(), notes::add);
    }

    @Test
    void aReadGoesOnToTheNextAndTheCommandStaysThere() throws IOException {
        String working = server("c", 200, 200);
        CoordinatorClient client = client(server("a", DROP, DROP), server("b", 503, 503), working);
        assertThat(client.look("/one").ok().text("by")).isEqualTo("c");
        calls.clear();
        client.look("/two").ok();
        assertThat(calls).containsExactly("c GET /two");
        assertThat(notes).singleElement().asString().endsWith("asking " + working);
    }

    @Test
    void aRefusalIsFinalAndSoIsTheOnlyAnswer() throws IOException {
        assertThat(client(server("a", 401, 401), server("b", 200, 200))
                        .look("/")
                        .status())
                .isEqualTo(401);
        assertThat(client(server("c", 503, 503), stopped()).look("/").status()).isEqualTo(503);
    }

    @Test
    void aChangeSkipsACoordinatorThatIsDown() throws IOException {
        client(server("b", 503, 503), server("c", 200, 200)).post("/x", new JsonObject(), Duration.ZERO);
        String working = server("d", 200, 200);
        client(stopped(), working).delete("/y");
        assertThat(calls).filteredOn(call -> !call.contains("GET")).containsExactly("c POST /x", "d DELETE /y");
    }

    @Test
    void aChangeWhoseAnswerIsLostIsNotSentAgain() throws IOException {
        CoordinatorClient client = client(server("a", 200, DROP), server("b", 200, 200));
        assertThatThrownBy(() -> client.post("/x", new JsonObject(), Duration.ZERO))
                .hasMessageContaining("may have made the change");
        assertThat(calls).containsExactly("a GET /health", "a POST /x");
    }

    @Test
    void oneLineNamesEachCoordinatorThatIsDown() throws IOException {
        String dropping = server("a", DROP, DROP);
        String stopped = stopped();
        QfRun qf = new QfRun();
        assertThat(qf.run(Map.of("QF_COORDINATOR", dropping + ", " + stopped), "hosts"))
                .isEqualTo(Exit.UNAVAILABLE);
        assertThat(qf.err).hasLineCount(1).contains(dropping + " broke off", "no coordinator at " + stopped);
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', http://127.0.0.1:8080",
        "https://b/, '', https://b",
        "'', https://a HTTPS://b, https://a https://b",
        "https://b, https://a https://b, https://b https://a",
        "https://other, https://a https://b, https://other"
    })
    void theSavedAddressComesFirstAndFallsBackOnlyWithinItsCell(String saved, String cell, String tried)
            throws IOException {
        if (!saved.isEmpty()) {
            Files.writeString(
                    Files.createDirectories(host.resolve(".config/quorumfence")).resolve("coordinator"), saved);
        }
        if (!cell.isEmpty()) {
            Files.writeString(host.resolve("coordinators"), "\uFEFF# a comment\r\n" + cell.replace(" ", "\r\n"));
        }
        assertThat(Coordinators.found(files()).addresses()).map(URI::toString).containsExactly(tried.split(" "));
    }

    @Test
    void aHostOfAnOlderCellIsToldWhatToRun() throws IOException {
        assertThat(Coordinators.found(files()).advice()).doesNotContain("qf cell apply");
        Files.createFile(host.resolve("agent.yaml"));
        assertThat(Coordinators.found(files()).advice()).contains("qf cell apply");
    }

    @Test
    void aDamagedListIsNamedAndDoesNotStopAnOption() throws IOException {
        Path list = Files.writeString(host.resolve("coordinators"), "kvm1:8080\n");
        Files.writeString(
                Files.createDirectories(host.resolve(".config/quorumfence")).resolve("token"), "secret");
        assertThatThrownBy(() -> Coordinators.found(files())).hasMessageStartingWith(list + ": 'kvm1:8080' must be");
        assertThat(client(server("a", 200, 200)).look("/").status()).isEqualTo(200);
    }
}
