package io.quorumfence.agent.storage;

import io.quorumfence.agent.host.EventLoops;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.RemoteStorage;
import io.quorumfence.yaml.SmallFile;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * HTTP to etcd, on an event loop of its own. Files and names are looked up on the caller's thread. The JDK's client
 * does not do: it fails on the trailers that come with etcd's errors.
 */
final class EtcdHttp {
    private static final int CONNECT_MS = 5_000;

    private final Vertx vertx;
    private final Context loop;
    private final HttpClient client;

    record Response(int status, String body) {}

    EtcdHttp(RemoteStorage.Tls tls) throws IOException {
        HttpClientOptions options =
                new HttpClientOptions().setConnectTimeout(CONNECT_MS).setVerifyHost(true);
        if (tls.ca().isPresent()) {
            options.setTrustOptions(new PemTrustOptions().addCertValue(read(tls.ca())));
        }
        if (tls.key().isPresent()) {
            options.setKeyCertOptions(
                    new PemKeyCertOptions().setKeyValue(read(tls.key())).setCertValue(read(tls.certificate())));
        }
        vertx = Vertx.vertx(EventLoops.options(1).setUseDaemonThread(true));
        loop = vertx.getOrCreateContext();
        client = vertx.createHttpClient(options);
    }

    private static Buffer read(Optional<String> file) throws IOException {
        try {
            return Buffer.buffer(SmallFile.bytes(Path.of(file.orElseThrow())));
        } catch (IOException e) {
            throw new IOException("a file of the storage's tls section cannot be used: " + Causes.of(e), e);
        }
    }

    /** Blocks while the name is resolved. */
    static RequestOptions request(URI uri) throws UnknownHostException {
        InetSocketAddress server = new InetSocketAddress(InetAddress.getByName(uri.getHost()), uri.getPort());
        return new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setSsl(uri.getScheme().equals("https"))
                .setHost(uri.getHost())
                .setPort(uri.getPort())
                .setURI(uri.getPath())
                .setServer(SocketAddress.inetSocketAddress(server));
    }

    /** Returns at once. Cancelling the answer closes the connection that carries the request. */
    CompletableFuture<Response> send(RequestOptions options, byte[] body) {
        CompletableFuture<Response> answer = new CompletableFuture<>();
        loop.runOnContext(now -> client.request(options)
                .compose(request -> {
                    Future.fromCompletionStage(answer, loop).onFailure(givenUp -> request.reset());
                    return answer.isDone() ? request.response() : request.send(Buffer.buffer(body));
                })
                .compose(response -> response.body().map(text -> new Response(response.statusCode(), text.toString())))
                .onSuccess(answer::complete)
                .onFailure(answer::completeExceptionally));
        return answer;
    }

    void close() {
        vertx.close();
    }
}
