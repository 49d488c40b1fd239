package io.quorumfence.agent.peer;

import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpResponseExpectation;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TrustOptions;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Calls the agents of a cell over mutual TLS. An agent's certificate must carry the wanted host's id as a DNS name,
 * although the connection is made to an address: two hosts that swapped addresses must not answer for each other. (An
 * id with an underscore is not a DNS name; Java refuses it, and so the call fails.)
 *
 * <p>Each instance has its own connections, so that one feature never waits for another. Any thread; never blocks and
 * never retries.
 */
public final class PeerClient implements AutoCloseable {
    /** Both ends are ours, and Java 17 has it: nothing older is spoken. */
    public static final Set<String> PROTOCOLS = Set.of("TLSv1.3");

    private static final int NOT_FOUND = 404;
    private static final int CONNECTIONS_PER_ADDRESS = 8;
    /** Shorter than the server keeps a connection, so that the server does not close it under a call. */
    private static final int KEPT_SECONDS = 20;

    private final WebClient client;
    private final int port;
    private final Function<HostId, List<String>> addresses;
    private final Map<HostId, Integer> networks = new ConcurrentHashMap<>();

    /** @param addresses of each host, in the configured order of the networks */
    public PeerClient(
            Vertx vertx,
            TrustOptions trust,
            KeyCertOptions identity,
            int port,
            Function<HostId, List<String>> addresses,
            Duration connectLimit) {
        this.port = port;
        this.addresses = addresses;
        WebClientOptions options = new WebClientOptions()
                .setSsl(true)
                .setVerifyHost(true)
                .setTrustOptions(trust)
                .setKeyCertOptions(identity)
                .setEnabledSecureTransportProtocols(PROTOCOLS)
                .setSslEngineOptions(new JdkSSLEngineOptions().setUseWorkerThread(true))
                .setFollowRedirects(false)
                .setUserAgentEnabled(false)
                .setConnectTimeout(Math.toIntExact(connectLimit.toMillis()))
                .setKeepAliveTimeout(KEPT_SECONDS);
        client = WebClient.create(vertx, options, new PoolOptions().setHttp1MaxSize(CONNECTIONS_PER_ADDRESS));
    }

    /** A request to one address. A pooled connection is used again only for the same host. */
    public HttpRequest<Buffer> request(HttpMethod method, HostId host, String address, String path, Duration limit) {
        return client.request(method, SocketAddress.inetSocketAddress(port, address), port, host.value(), path)
                .timeout(limit.toMillis());
    }

    /**
     * Posts a message and returns the answer's body; fails unless the status is 200. After a call without any answer,
     * the next call to that host uses its next network. If the host's release does not have the path, the failure is an
     * {@link UnsupportedOperationException}.
     */
    public Future<byte[]> post(HostId host, String path, Record message, Duration limit) {
        List<String> all = addresses.apply(host);
        if (all.isEmpty()) {
            return Future.failedFuture("host " + host + " has no configured address");
        }
        int network = networks.getOrDefault(host, 0);
        return request(HttpMethod.POST, host, all.get(network), path, limit)
                .sendJson(Messages.toMap(message))
                .timeout(limit.toMillis(), TimeUnit.MILLISECONDS)
                .recover(cause -> {
                    networks.put(host, (network + 1) % all.size());
                    return Future.failedFuture(cause);
                })
                .expecting(HttpResponseExpectation.SC_OK.wrappingFailure(
                        (response, failure) -> response.statusCode() == NOT_FOUND
                                ? new UnsupportedOperationException("the agent of " + host + " does not serve " + path)
                                : failure))
                .map(response -> response.body().getBytes());
    }

    @Override
    public void close() {
        client.close();
    }
}
