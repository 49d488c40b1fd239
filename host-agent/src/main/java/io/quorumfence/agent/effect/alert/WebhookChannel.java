package io.quorumfence.agent.effect.alert;

import io.quorumfence.yaml.SmallFile;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import java.io.IOException;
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

/** HTTP POST of one JSON object; any 2xx is a delivery. */
final class WebhookChannel implements AlertChannel {
    private final Vertx vertx;
    private final WebClient client;
    private final URI url;
    private final Optional<Path> tokenFile;
    private final long timeoutMs;

    WebhookChannel(Vertx vertx, URI url, Optional<Path> tokenFile, long timeoutMs) {
        this.vertx = vertx;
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
            // Read anew each time, so that a changed token needs no restart; on a worker of this channel's own.
            vertx.executeBlocking(this::authorization, false)
                    .compose(header -> send(json, header))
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

    private Future<Void> send(String json, Optional<String> header) {
        boolean tls = "https".equals(url.getScheme());
        int port = url.getPort() < 0 ? (tls ? 443 : 80) : url.getPort();
        String path = url.getRawPath() == null || url.getRawPath().isEmpty() ? "/" : url.getRawPath();
        String uri = url.getRawQuery() == null ? path : path + "?" + url.getRawQuery();
        HttpRequest<Buffer> request = client.post(port, url.getHost(), uri)
                .ssl(tls)
                .timeout(timeoutMs)
                .putHeader("Content-Type", "application/json");
        header.ifPresent(value -> request.putHeader("Authorization", value));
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
