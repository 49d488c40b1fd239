package io.quorumfence.coordinator.cloudstack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumfence.coordinator.config.CloudStackSettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpResponseExpectation;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.net.URI;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLException;

/** Signs requests and posts them, so that no key is in a URL. After a failure it turns to the next server. */
final class HttpManagementLink implements ManagementLink {
    private static final int CONNECT_MS = 2_000;
    private static final long ANSWER_MS = 30_000;
    private static final long PROBE_MS = 5_000;
    private static final int NFS_PORT = 2049;
    private static final int UNAUTHORIZED = 401;
    /** More than the planner and the checks use at once, so that no signed request waits for a connection. */
    private static final int CONNECTIONS = 256;

    private final Vertx vertx;
    private final CloudStackSettings settings;
    private final WebClient client;
    /** It trusts Java's authorities, and has no token. */
    private final WebClient linstor;
    /**
     * It takes any certificate, because a controller with tokens signs its own. It sends no
     * credentials, and learns no more than a connection to an NFS server does.
     */
    private final WebClient linstorHealth;

    private final NetClient nfs;
    private int current;

    HttpManagementLink(Vertx vertx, CloudStackSettings settings) {
        this.vertx = vertx;
        this.settings = settings;
        WebClientOptions options = new WebClientOptions()
                .setConnectTimeout(CONNECT_MS)
                // A kept connection to a server on the dead host would hold a request until its time is up.
                .setKeepAlive(false)
                .setFollowRedirects(false)
                .setUserAgent("quorumfence-coordinator");
        linstor = WebClient.create(vertx, new WebClientOptions(options).setFollowRedirects(true));
        linstorHealth = WebClient.create(
                vertx, new WebClientOptions(options).setTrustAll(true).setVerifyHost(false));
        nfs = vertx.createNetClient(new NetClientOptions().setConnectTimeout(CONNECT_MS));
        if (settings.ca() != null) {
            options.setTrustOptions(
                    new PemTrustOptions().addCertPath(settings.ca().toString()));
        }
        client = WebClient.create(vertx, options, new PoolOptions().setHttp1MaxSize(CONNECTIONS));
    }

    @Override
    public Future<JsonObject> send(String command, Map<String, String> parameters) {
        int used = current;
        URI url = settings.urls().get(used);
        Map<String, String> all = new TreeMap<>(parameters);
        all.putAll(Map.of("command", command, "response", "json", "apiKey", settings.apiKey()));
        all.put("signatureVersion", "3");
        all.put(
                "expires",
                OffsetDateTime.now(ZoneOffset.UTC)
                        .plusSeconds(ManagementLink.validSeconds(parameters))
                        .format(ManagementApi.TIME));
        all.put("signature", signature(all, settings.secretKey()));
        return client.postAbs(url.toString())
                .putHeader("Content-Type", "application/x-www-form-urlencoded")
                .timeout(ANSWER_MS)
                .sendBuffer(Buffer.buffer(form(all)))
                .timeout(2 * ANSWER_MS, TimeUnit.MILLISECONDS)
                .compose(response -> vertx.executeBlocking(() -> json(response), false))
                .recover(cause -> {
                    current = current == used ? (used + 1) % settings.urls().size() : current;
                    return Future.failedFuture(url + ": " + cause.getMessage());
                });
    }

    @Override
    public Future<Optional<JsonArray>> probe(URI server) {
        Future<Optional<JsonArray>> answer = server.getScheme().equals(PoolReader.NFS)
                ? nfs.connect(server.getPort() < 0 ? NFS_PORT : server.getPort(), PoolReader.address(server))
                        .compose(NetSocket::close)
                        .map(Optional.empty())
                : linstor.getAbs(server + "/v1/nodes")
                        .timeout(PROBE_MS)
                        .send()
                        .compose(
                                response -> response.statusCode() == UNAUTHORIZED
                                        ? health(server)
                                        : vertx.executeBlocking(() -> Optional.of(nodes(response)), false),
                                cause -> cause instanceof SSLException ? health(server) : Future.failedFuture(cause));
        return answer.timeout(PROBE_MS, TimeUnit.MILLISECONDS);
    }

    /** LINSTOR asks for no token on this path, and does not redirect it. */
    private Future<Optional<JsonArray>> health(URI server) {
        return linstorHealth
                .getAbs(server + "/health")
                .timeout(PROBE_MS)
                .send()
                .expecting(HttpResponseExpectation.SC_OK)
                .map(Optional.empty());
    }

    private static JsonArray nodes(HttpResponse<Buffer> response) {
        String body = String.valueOf(response.bodyAsString());
        if (response.statusCode() != 200 || !body.strip().startsWith("[")) {
            throw new IllegalStateException("status " + response.statusCode() + ", and no list of nodes");
        }
        return new JsonArray(body);
    }

    @Override
    public Future<?> pause(long ms) {
        return vertx.timer(ms);
    }

    /** An error text may quote the request, and goes on into the log and the history. */
    private JsonObject json(HttpResponse<Buffer> response) {
        String body = String.valueOf(response.bodyAsString());
        try {
            return new JsonObject(
                    response.statusCode() == 200
                            ? body
                            : body.replace(settings.apiKey(), "KEY").replace(settings.secretKey(), "KEY"));
        } catch (DecodeException e) {
            throw new IllegalStateException("status " + response.statusCode() + ", and no answer of CloudStack's API");
        }
    }

    static String signature(Map<String, String> parameters, String secretKey) {
        try {
            Mac mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(secretKey.getBytes(UTF_8), "HmacSHA1"));
            byte[] signed = form(parameters).toLowerCase(Locale.ROOT).getBytes(UTF_8);
            return Base64.getEncoder().encodeToString(mac.doFinal(signed));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no HMAC-SHA1", e);
        }
    }

    private static String form(Map<String, String> parameters) {
        return new TreeMap<>(parameters)
                .entrySet().stream()
                        .map(entry -> entry.getKey() + "="
                                + URLEncoder.encode(entry.getValue(), UTF_8).replace("+", "%20"))
                        .collect(Collectors.joining("&"));
    }
}
