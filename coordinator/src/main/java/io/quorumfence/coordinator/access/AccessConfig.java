package io.quorumfence.coordinator.access;

import io.quorumfence.net.CipherSuites;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@code access} section of the coordinator's configuration.
 *
 * @param tls null for plain HTTP
 * @param tokens the token file; null if tokens are not accepted
 * @param clientCa the authority of client certificates; null if they are not accepted
 * @param clients the role of each accepted client certificate, by common name
 * @param anonymous the role of every caller where neither tokens nor certificates are accepted
 * @param requestsPerSecond the sustained rate allowed to each authenticated caller
 */
public record AccessConfig(
        @Nullable ServerTls tls,
        @Nullable Path tokens,
        @Nullable Path clientCa,
        Map<String, Role> clients,
        Role anonymous,
        int requestsPerSecond) {
    public static final int DEFAULT_REQUESTS_PER_SECOND = 500;

    private static final int HANDSHAKE_LIMIT_S = 10;
    private static final int IDLE_LIMIT_S = 600;

    public AccessConfig {
        clients = Map.copyOf(clients);
    }

    /** The server's certificate chain and private key, as PEM files. */
    public record ServerTls(Path certificate, Path key) {}

    public boolean authenticates() {
        return tokens != null || clientCa != null;
    }

    /** What is unsafe about these settings when other machines can reach the port. */
    public List<String> networkWarnings() {
        if (!authenticates()) {
            return List.of("the API listens beyond loopback with no authentication: anyone who reaches it has the role "
                    + anonymous.word() + "; set access.tokens and access.tls");
        }
        return tls == null
                ? List.of("the API listens beyond loopback without TLS: tokens travel in clear text; set access.tls")
                : List.of();
    }

    /** Switches TLS on in the options, if it is configured. */
    public void applyTo(HttpServerOptions options) {
        if (tls == null) {
            return;
        }
        options.setSsl(true)
                .setKeyCertOptions(new PemKeyCertOptions()
                        .addCertPath(tls.certificate().toString())
                        .addKeyPath(tls.key().toString()))
                .setEnabledSecureTransportProtocols(Set.of("TLSv1.2", "TLSv1.3"))
                // Handshakes take milliseconds of CPU each, and the start gate runs on this event loop.
                .setSslEngineOptions(new JdkSSLEngineOptions().setUseWorkerThread(true))
                .setSslHandshakeTimeout(HANDSHAKE_LIMIT_S)
                .setIdleTimeout(IDLE_LIMIT_S);
        CipherSuites.cheapestFirst().forEach(options::addEnabledCipherSuite);
        if (clientCa != null) {
            options.setClientAuth(ClientAuth.REQUEST)
                    .setTrustOptions(new PemTrustOptions().addCertPath(clientCa.toString()));
        }
    }
}
