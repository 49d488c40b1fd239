package io.quorumfence.agent.storage;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorumfence.config.RemoteStorage;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Posts to etcd's JSON gateway, to one member until it fails. Confined to one thread, except for {@link #close}. */
final class EtcdClient {
    /** About one election: a member that takes longer is left for the next one. */
    private static final long PATIENCE_MIN_NS = TimeUnit.SECONDS.toNanos(1);

    private static final int SLOWER_AT_MOST = 4;
    private static final int ERROR_TEXT_MAX = 120;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final RemoteStorage.Etcd etcd;
    private @Nullable EtcdHttp http;
    private int member;
    private int failures;
    private long patienceNs = PATIENCE_MIN_NS;
    private boolean closed;
    private CompletableFuture<?> inFlight = new CompletableFuture<Void>();

    EtcdClient(RemoteStorage.Etcd etcd) {
        this.etcd = etcd;
    }

    /** @throws IOException in one line; the request may still take effect, and the next one goes to another member */
    JsonNode post(String call, JsonNode body) throws IOException {
        EtcdHttp client = http();
        String endpoint = etcd.endpoints().get(member);
        long startNs = System.nanoTime();
        try {
            RequestOptions request = EtcdHttp.request(URI.create(endpoint + "/v3/kv/" + call));
            JsonNode answer = parse(await(send(client, request, JSON.writeValueAsBytes(body))));
            failures = 0;
            bePatient(Math.max(patienceNs / 2, SLOWER_AT_MOST * (System.nanoTime() - startNs)));
            return answer;
        } catch (IOException e) {
            member = (member + 1) % etcd.endpoints().size();
            // When no member answers in time, the cluster may only be slow.
            if (++failures % etcd.endpoints().size() == 0) {
                bePatient(SLOWER_AT_MOST * patienceNs);
            }
            throw new IOException("etcd at " + endpoint + ": " + e.getMessage(), e);
        }
    }

    /** Asks one member something that needs no arguments, such as {@code maintenance/status}. */
    JsonNode ask(String endpoint, String call) throws IOException {
        patienceNs = SLOWER_AT_MOST * PATIENCE_MIN_NS;
        RequestOptions request = EtcdHttp.request(URI.create(endpoint + "/v3/" + call));
        return parse(await(send(http(), request, JSON.writeValueAsBytes(EtcdKeys.node()))));
    }

    private void bePatient(long ns) {
        patienceNs = Math.min(etcd.timeout().toNanos(), Math.max(PATIENCE_MIN_NS, ns));
    }

    private synchronized CompletableFuture<EtcdHttp.Response> send(EtcdHttp client, RequestOptions request, byte[] body)
            throws IOException {
        if (closed) {
            throw new IOException("the link is closed");
        }
        CompletableFuture<EtcdHttp.Response> answer = client.send(request, body);
        inFlight = answer;
        return answer;
    }

    private EtcdHttp.Response await(CompletableFuture<EtcdHttp.Response> answer) throws IOException {
        try {
            return answer.get(patienceNs, TimeUnit.NANOSECONDS);
        } catch (TimeoutException | CancellationException e) {
            answer.cancel(true);
            throw new IOException("no answer in time", e);
        } catch (ExecutionException e) {
            throw new IOException(rootOf(e).getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            close();
            throw new IOException("interrupted", e);
        }
    }

    private static Throwable rootOf(Throwable failure) {
        return failure.getCause() == null ? failure : rootOf(failure.getCause());
    }

    private static JsonNode parse(EtcdHttp.Response response) throws IOException {
        String text = response.body();
        try {
            JsonNode answer = JSON.readTree(text);
            if (response.status() == 200 && answer.has("header")) {
                return answer;
            }
            text = answer.path("message").asText(text);
        } catch (JsonProcessingException notJson) {
            // The text itself says more than the parser does.
        }
        if (text.contains("database space exceeded")) {
            throw new IOException("its database is full; see \"A full etcd\" in docs/reference/storages.md");
        }
        String line = text.strip().lines().findFirst().orElse("");
        throw new IOException(
                "HTTP " + response.status() + " " + line.substring(0, Math.min(line.length(), ERROR_TEXT_MAX)));
    }

    private EtcdHttp http() throws IOException {
        EtcdHttp known = http == null ? new EtcdHttp(etcd.tls()) : http;
        synchronized (this) {
            http = known;
            if (closed) {
                close();
            }
        }
        return known;
    }

    /** Ends the wait for the request in flight; no other is sent. */
    synchronized void close() {
        closed = true;
        inFlight.cancel(true);
        if (http != null) {
            http.close();
        }
    }
}
