package io.quorumfence.agent.alert;

import io.quorumfence.agent.config.AlertTarget;
import io.quorumfence.yaml.SmallFile;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/** Delivers an alert to the site's webhook, as an HTTP POST of one JSON object. Any 2xx counts as a delivery. */
final class WebhookChannel implements AlertChannel {
    private final WorkerExecutor blocking;
    private final WebClient client;
    private final URI url;
    private final Optional<Path> tokenFile;
    private final long timeoutMs;

    WebhookChannel(Vertx vertx, URI url, Optional<Path> tokenFile, long timeoutMs) {
        blocking = vertx.createSharedWorkerExecutor("alert-webhook", 2);
        this.url = url;
        this.tokenFile = tokenFile;
        this.timeoutMs = timeoutMs;
        client = WebClient.create(
                vertx,
                new WebClientOptions()
                        .setConnectTimeout((int) timeoutMs)
                        .setFollowRedirects(false)
                        .setKeepAlive(false)
                        .setUserAgent("quorumfence-agent"));
    }

    @Override
    public String name() {
        return "webhook";
    }

    @Override
    public void attempt(String json) throws IOException, InterruptedException {
        try {
            blocking.executeBlocking(this::request, false)
                    .compose(request -> send(request, json))
                    .timeout(timeoutMs, TimeUnit.MILLISECONDS)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get();
        } catch (ExecutionException e) {
            throw new IOException(AlertTarget.shown(url) + ": " + reason(Objects.requireNonNullElse(e.getCause(), e)));
        }
    }

    private Optional<String> authorization() throws IOException {
        if (tokenFile.isPresent()) {
            return Optional.of("Bearer " + SmallFile.text(tokenFile.get()).strip());
        }
        String user = url.getUserInfo();
        return user == null
                ? Optional.empty()
                : Optional.of("Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)));
    }

    /** Blocks for the name server and the token, which is read anew so that a changed one needs no restart. */
    private HttpRequest<Buffer> request() throws IOException {
        Optional<String> header = authorization();
        boolean tls = "https".equals(url.getScheme());
        int port = url.getPort() < 0 ? (tls ? 443 : 80) : url.getPort();
        String path = url.getRawPath() == null || url.getRawPath().isEmpty() ? "/" : url.getRawPath();
        String uri = url.getRawQuery() == null ? path : path + "?" + url.getRawQuery();
        SocketAddress server =
                SocketAddress.inetSocketAddress(new InetSocketAddress(InetAddress.getByName(url.getHost()), port));
        HttpRequest<Buffer> request = client.request(HttpMethod.POST, server, port, url.getHost(), uri)
                .ssl(tls)
                .timeout(timeoutMs)
                .putHeader("Content-Type", "application/json");
        header.ifPresent(value -> request.putHeader("Authorization", value));
        return request;
    }

    private static Future<Void> send(HttpRequest<Buffer> request, String json) {
        return request.sendBuffer(Buffer.buffer(json)).compose(response -> {
            int status = response.statusCode();
            return status >= 200 && status < 300 ? Future.succeededFuture() : Future.failedFuture(new Declined(status));
        });
    }

    /** The receiver answered, but not with a success. */
    private static final class Declined extends Exception {
        private static final long serialVersionUID = 1;

        Declined(int status) {
            super("answered HTTP " + status, null, false, false);
        }
    }

    /** A message of a library may quote the request; its kind does not. */
    private static String reason(Throwable e) {
        if (e instanceof Declined) {
            return String.valueOf(e.getMessage());
        }
        if (e instanceof FileSystemException) {
            return "the token file cannot be read";
        }
        if (e instanceof UnknownHostException) {
            return "its host name does not resolve";
        }
        if (e instanceof SSLException) {
            return "the TLS handshake failed";
        }
        return e instanceof IOException ? "the connection failed" : "no answer";
    }
}
