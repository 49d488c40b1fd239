package io.quorumfence.coordinator.peers;

import io.quorumfence.coordinator.access.PeerTokens;
import io.quorumfence.coordinator.cell.AgentAddress;
import io.quorumfence.coordinator.cell.NetworkRoute;
import io.quorumfence.coordinator.config.CoordinatorList;
import io.quorumfence.coordinator.protocol.Peer;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TrustOptions;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads from the coordinators in this host's list. Its constructor blocks; then it belongs to the gate's loop. */
public final class Peers {
    private static final Logger LOG = LoggerFactory.getLogger(Peers.class);
    private static final int LIMIT_MS = 5_000;

    private static final int PATIENCE_MS = 500;

    private final Vertx vertx;
    private final List<AgentAddress> hosts;
    private final Map<URI, NetworkRoute> routes = new HashMap<>();
    private final WebClient client;
    private final PeerTokens tokens;
    private final Set<URI> untrusted = new HashSet<>();
    private List<URI> addresses = List.of();

    /** @param hosts a coordinator on one of these is reached on all of that host's networks */
    public Peers(Vertx vertx, List<X509Certificate> authorities, PeerTokens tokens, List<AgentAddress> hosts) {
        this.vertx = vertx;
        this.hosts = List.copyOf(hosts);
        this.tokens = tokens;
        client = WebClient.create(
                vertx,
                new WebClientOptions()
                        .setTrustOptions(trusting(authorities))
                        .setVerifyHost(true)
                        .setSslEngineOptions(new JdkSSLEngineOptions().setUseWorkerThread(true))
                        .setFollowRedirects(false)
                        .setConnectTimeout(LIMIT_MS));
    }

    /** The list without this coordinator, once that has found itself in it. */
    public List<URI> others() {
        return addresses.stream().filter(address -> !tokens.isOwn(address)).toList();
    }

    /**
     * Takes the present list, and learns each coordinator's token and revocations. Never fails.
     *
     * @param withOwn whether to ask the address at which this coordinator has found itself, too
     * @return whether all have answered
     */
    public Future<Boolean> update(List<URI> listed, boolean withOwn) {
        addresses = List.copyOf(listed);
        tokens.retain(listed);
        routes.keySet().retainAll(listed);
        return Future.all((withOwn ? listed : others())
                        .stream().map(this::identify).toList())
                .map(all -> !all.list().contains(false));
    }

    /**
     * Reads a route with the read role. Fails after five seconds, and on any status but 200. A coordinator that
     * requires credentials refuses until its next {@link #update}.
     */
    public Future<JsonObject> get(URI address, String path) {
        return read(client, address, path, Map.of("Authorization", "Bearer " + tokens.ownSecret()), 0);
    }

    /** The same for a route that may wait for news. */
    public Future<JsonObject> await(URI address, String path) {
        return read(
                client,
                address,
                path,
                Map.of("Authorization", "Bearer " + tokens.ownSecret(), Peer.PREFER, Peer.WAIT),
                Peer.WAIT_MS);
    }

    /** The same for a public route, with the caller's client. */
    public Future<JsonObject> getPublic(WebClient with, URI address, String path) {
        return read(with, address, path, Map.of(), 0);
    }

    private Future<Boolean> identify(URI address) {
        return getPublic(client, address, "/v1/peer")
                .map(identity -> {
                    tokens.accept(address, identity.getString("tokenHash", ""));
                    tokens.revoked()
                            .learn(identity.getJsonArray("revoked", new JsonArray()).stream()
                                    .map(String::valueOf)
                                    .toList());
                    untrusted.remove(address);
                    return true;
                })
                .onFailure(cause -> {
                    if (isUntrusted(cause) && untrusted.add(address)) {
                        LOG.warn(
                                "The coordinator at {} shares no history with this one. Its certificate must be valid,"
                                        + " name that address, and come from the cell's authority or one"
                                        + " that Java trusts.",
                                address);
                    }
                })
                .otherwise(false);
    }

    private static boolean isUntrusted(@Nullable Throwable cause) {
        return cause != null && (cause instanceof CertificateException || isUntrusted(cause.getCause()));
    }

    /** On any network, the certificate must name the listed address. */
    private Future<JsonObject> read(
            WebClient with, URI address, String path, Map<String, String> headers, long waitMs) {
        int port =
                address.getPort() >= 0 ? address.getPort() : address.getScheme().equals("https") ? 443 : 80;
        return routes.computeIfAbsent(address, this::route)
                .read(
                        machine -> {
                            HttpRequest<Buffer> request = with.requestAbs(
                                    HttpMethod.GET, SocketAddress.inetSocketAddress(port, machine), address + path);
                            headers.forEach(request::putHeader);
                            return request.timeout(waitMs + LIMIT_MS).send();
                        },
                        waitMs)
                .timeout(waitMs + LIMIT_MS, TimeUnit.MILLISECONDS)
                .compose(answer -> answer.statusCode() == 200
                        ? Future.succeededFuture(new JsonObject(answer.body()))
                        : Future.failedFuture("HTTP " + answer.statusCode()));
    }

    private NetworkRoute route(URI address) {
        String machine = CoordinatorList.machine(address);
        Stream<String> further = hosts.stream()
                .filter(host -> host.isNamed(machine))
                .limit(1)
                .flatMap(host -> host.addresses().stream());
        return new NetworkRoute(
                vertx, Stream.concat(Stream.of(machine), further).distinct().toList(), PATIENCE_MS);
    }

    /** These authorities and those that Java trusts. Blocks. */
    public static TrustOptions trusting(List<X509Certificate> authorities) {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            List<X509Certificate> all = new ArrayList<>(authorities);
            all.addAll(List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()));
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate authority : all) {
                store.setCertificateEntry("authority-" + store.size(), authority);
            }
            factory.init(store);
            return TrustOptions.wrap(factory);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("Java's trusted authorities cannot be read", e);
        }
    }
}
