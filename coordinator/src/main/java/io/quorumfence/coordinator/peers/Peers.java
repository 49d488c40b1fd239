package io.quorumfence.coordinator.peers;

import io.quorumfence.coordinator.access.PeerTokens;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.JdkSSLEngineOptions;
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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads from the coordinators in this host's list. Its constructor blocks; then it belongs to the gate's loop. */
public final class Peers {
    private static final Logger LOG = LoggerFactory.getLogger(Peers.class);
    private static final int LIMIT_MS = 5_000;

    private final WebClient client;
    private final PeerTokens tokens;
    private final Set<URI> untrusted = new HashSet<>();
    private List<URI> addresses = List.of();

    /** @param authorities trusted beside the system's */
    public Peers(Vertx vertx, List<X509Certificate> authorities, PeerTokens tokens) {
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

    /** The whole list in its order. It is empty until the list has been read. */
    public List<URI> addresses() {
        return addresses;
    }

    /** The list without this coordinator, once that has found itself in it. */
    public List<URI> others() {
        return addresses.stream().filter(address -> !tokens.isOwn(address)).toList();
    }

    /** Takes the present list, and learns each coordinator's token. Never fails. */
    public Future<?> update(List<URI> listed) {
        addresses = List.copyOf(listed);
        tokens.retain(listed);
        return Future.all(listed.stream().map(this::identify).toList());
    }

    /**
     * Reads a route with the read role. Fails after five seconds, and on any status but 200. A coordinator that
     * requires credentials refuses until its next {@link #update}, and always if it is of an earlier release.
     */
    public Future<JsonObject> get(URI address, String path) {
        return send(client.getAbs(address + path).putHeader("Authorization", "Bearer " + tokens.ownSecret()));
    }

    private Future<?> identify(URI address) {
        return send(client.getAbs(address + "/v1/peer"))
                .map(identity -> {
                    tokens.accept(address, identity.getString("tokenHash", ""));
                    return untrusted.remove(address);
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
                .otherwiseEmpty();
    }

    private static boolean isUntrusted(@Nullable Throwable cause) {
        return cause != null && (cause instanceof CertificateException || isUntrusted(cause.getCause()));
    }

    private static Future<JsonObject> send(HttpRequest<Buffer> request) {
        return request.timeout(LIMIT_MS)
                .send()
                .timeout(LIMIT_MS, TimeUnit.MILLISECONDS)
                .compose(answer -> answer.statusCode() == 200
                        ? Future.succeededFuture(new JsonObject(answer.body()))
                        : Future.failedFuture("HTTP " + answer.statusCode()));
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
