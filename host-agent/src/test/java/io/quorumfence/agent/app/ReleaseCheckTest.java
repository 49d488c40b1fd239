package io.quorumfence.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.api.TestAuthority;
import io.quorumfence.agent.peer.TlsFiles;
import io.quorumfence.testkit.Ports;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code qf-agent --check} makes of the releases that the members' agents name. */
class ReleaseCheckTest {
    private static final String REFUSAL = "is older than 0.6; upgrade it to 0.6.0 first";

    private final Vertx vertx = Vertx.vertx();
    private final int port = Ports.reserve();
    private final StringWriter said = new StringWriter();

    @TempDir
    private Path directory;

    private TestAuthority authority;

    @BeforeEach
    void configure() throws Exception {
        authority = new TestAuthority(directory);
        TlsFiles tls = authority.host("h1");
        Files.writeString(directory.resolve("mac.key"), "5a".repeat(32) + "\n");
        Files.writeString(Files.createDirectory(directory.resolve("run")).resolve("terms"), "");
        Files.writeString(directory.resolve("agent.yaml"), """
                cell: lab1
                host: h1
                run: %1$s/run
                ports: {http: %2$d}
                watchdog: {kind: none}
                planes: [management]
                members:
                  - {host: h1, addresses: {management: 127.0.0.1}}
                  - {host: h2, addresses: {management: 127.0.0.2}}
                  - {host: h3, addresses: {management: 127.0.0.3}}
                storages: [{id: s1, path: %1$s/s1.cell}]
                security:
                  macKeyFile: %1$s/mac.key
                  tls: {ca: %3$s, certificate: %4$s, key: %5$s}
                libvirt: {driver: process, accept: loopback-demo}
                """.formatted(
                        directory, port, tls.ca(), tls.certificate(), tls.key()));
    }

    @AfterEach
    void close() throws Exception {
        vertx.close().await(60, TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @CsvSource({"0.5.0, 78", "0.4.0, 78", ", 78", "0.6.0, 0", "0.7.0-SNAPSHOT, 0", "0.10.0, 0", "1.0.0, 0"})
    void onlyALivingMemberBelow06IsRefused(@Nullable String version, int code) throws Exception {
        answer(1, "0.6.0");
        answer(2, version);

        assertThat(check()).as(said.toString()).isEqualTo(code);
        assertThat(said.toString().contains("the agent on h2 " + REFUSAL)).isEqualTo(code != 0);
    }

    @Test
    void theAgentOfThisHostCountsToo() throws Exception {
        answer(1, "0.5.0");

        assertThat(check()).isEqualTo(78);
        assertThat(said.toString()).contains("the agent on h1 " + REFUSAL);
    }

    @Test
    void anOldMemberKeepsNoAgentFromStarting() throws Exception {
        answer(2, "0.5.0");

        assertThat(check()).isZero();
        assertThat(said.toString()).contains(REFUSAL);
    }

    @Test
    void anOldMemberKeepsNoAgentFromReloading() throws Exception {
        answer(1, "0.7.0");
        answer(2, "0.5.0");

        assertThat(check("--local")).isZero();
        assertThat(Files.readAllLines(Path.of("../conf/systemd/quorumfence-agent.service")))
                .filteredOn(line -> line.startsWith("Exec") && line.contains("--check"))
                .singleElement()
                .asString()
                .contains("--check --local");
    }

    private void answer(int number, @Nullable String version) throws Exception {
        JsonObject status = version == null ? JsonObject.of() : JsonObject.of("version", version);
        vertx.createHttpServer(new HttpServerOptions()
                        .setSsl(true)
                        .setKeyCertOptions(authority.host("h" + number).identity()))
                .requestHandler(request -> request.response().end(status.toBuffer()))
                .listen(port, "127.0.0." + number)
                .await(60, TimeUnit.SECONDS);
    }

    private int check(String... options) {
        return AgentMain.commandLine()
                .setOut(new PrintWriter(said))
                .setErr(new PrintWriter(said))
                .execute(Stream.concat(
                                Stream.of("--check", "--config=" + directory.resolve("agent.yaml")), Stream.of(options))
                        .toArray(String[]::new));
    }
}
