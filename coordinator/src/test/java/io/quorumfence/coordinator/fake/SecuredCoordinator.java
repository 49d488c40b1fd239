package io.quorumfence.coordinator.fake;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.access.TokenFile;
import io.quorumfence.coordinator.app.Coordinator;
import io.quorumfence.coordinator.cell.TlsFiles;
import io.quorumfence.coordinator.config.Configs;
import io.quorumfence.model.CellId;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A coordinator with TLS, one token for each role, and the client certificate "cloud" with the gate role. */
public final class SecuredCoordinator implements AutoCloseable {
    public final Path tokenFile;
    private final Rig rig;
    private final Map<Role, String> secrets = new EnumMap<>(Role.class);
    private final Coordinator coordinator;
    private final HttpClient http;

    public SecuredCoordinator(Rig rig, Path directory, int requestsPerSecond) {
        this(rig, directory, requestsPerSecond, Map.of());
    }

    public SecuredCoordinator(Rig rig, Path directory, int requestsPerSecond, Map<CellId, RecoverySettings> recovery) {
        this.rig = rig;
        tokenFile = directory.resolve("tokens");
        for (Role role : Role.values()) {
            secrets.put(role, new TokenFile(tokenFile).create(role.word() + "-user", role, List.of()));
        }
        TlsFiles server = rig.authority.files("localhost");
        AccessConfig access = new AccessConfig(
                new AccessConfig.ServerTls(server.certificate(), server.key()),
                tokenFile,
                server.ca(),
                Map.of("cloud", Role.GATE),
                Role.READ,
                requestsPerSecond);
        coordinator = Coordinator.start(
                Configs.recovering(
                        Configs.with(rig.config(directory.resolve("secured.db").toString()), access), recovery),
                Optional.empty());
        http = client(null);
        Waits.until(
                "all agents are polled",
                () -> send("GET /health", "")
                        .body()
                        .contains("\"answering\":" + rig.cell.agents().size()));
    }

    public String url() {
        return "https://localhost:" + coordinator.port();
    }

    public String secret(Role role) {
        return Objects.requireNonNull(secrets.get(role));
    }

    public HttpResponse<String> as(Role role, String call, String body) {
        return send(call, body, "Authorization", "Bearer " + secret(role));
    }

    /** Sends a call such as {@code GET /health}, with pairs of header names and values. */
    public HttpResponse<String> send(String call, String body, String... headers) {
        return http.sendAsync(request(url(), call, body, headers), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    public static HttpRequest request(String base, String call, String body, String... headers) {
        String[] parts = call.split(" ", 2);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + parts[1]))
                .timeout(Duration.ofSeconds(60))
                .header("Content-Type", "application/json")
                .method(parts[0], HttpRequest.BodyPublishers.ofString(body));
        return (headers.length == 0 ? request : request.headers(headers)).build();
    }

    /** A client that trusts the coordinator, and presents this certificate if one is given. */
    public HttpClient client(@Nullable TlsFiles identity) {
        try {
            KeyManager[] keys = identity == null
                    ? null
                    : new PemKeyCertOptions()
                            .addCertPath(identity.certificate().toString())
                            .addKeyPath(identity.key().toString())
                            .getKeyManagerFactory(rig.vertx)
                            .getKeyManagers();
            PemTrustOptions trust = new PemTrustOptions()
                    .addCertPath(rig.authority.files("localhost").ca().toString());
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust.getTrustManagerFactory(rig.vertx).getTrustManagers(), null);
            return HttpClient.newBuilder().sslContext(context).build();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        coordinator.close();
    }
}
