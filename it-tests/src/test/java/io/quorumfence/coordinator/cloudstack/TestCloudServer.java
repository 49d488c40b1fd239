package io.quorumfence.coordinator.cloudstack;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorumfence.sim.cloudstack.TestCloud;
import io.quorumfence.sim.cloudstack.TestCloudApi;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The CloudStack test server on a loopback port. It verifies signatures as CloudStack's ApiServer does. */
final class TestCloudServer implements TestCloud.World, AutoCloseable {
    static final String API_KEY = "Api-Key_of-the-Test";
    static final String SECRET_KEY = "Secret-Key_of-the-Test";

    final TestCloud cloud = new TestCloud(this);
    final TestCloudApi api = new TestCloudApi(cloud);
    /** The parameters of every request, as they were sent. */
    final List<Map<String, String>> requests = new CopyOnWriteArrayList<>();

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final BiPredicate<String, String> libvirt;
    private final HttpServer server;

    /** The argument starts a VM on a host, and may block. */
    TestCloudServer(BiPredicate<String, String> libvirt) throws IOException {
        this.libvirt = libvirt;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/client/api", this::serve);
        server.setExecutor(thread);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    String url() {
        return "http://127.0.0.1:" + port() + "/client/api";
    }

    /** Writes the key files, and gives the section for coordinator.yaml. */
    static JsonObject section(Path directory, String... urls) throws IOException {
        return JsonObject.of("urls", List.of(urls))
                .put(
                        "apiKeyFile",
                        Files.writeString(directory.resolve("api.key"), API_KEY + "\n")
                                .toString())
                .put(
                        "secretKeyFile",
                        Files.writeString(directory.resolve("secret.key"), SECRET_KEY)
                                .toString());
    }

    /** Reads or changes the cloud on the server's own thread. */
    <T> T with(Supplier<T> access) {
        return CompletableFuture.supplyAsync(access, thread).join();
    }

    private void serve(HttpExchange exchange) throws IOException {
        String form = exchange.getRequestMethod().equals("POST")
                ? new String(exchange.getRequestBody().readAllBytes(), UTF_8)
                : Objects.toString(exchange.getRequestURI().getRawQuery(), "");
        Map<String, String> sent = new TreeMap<>();
        Map<String, String> query = new TreeMap<>();
        for (String pair : form.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            sent.put(parts[0], URLDecoder.decode(parts[1], UTF_8));
            query.put(parts[0].toLowerCase(Locale.ROOT), sent.get(parts[0]));
        }
        requests.add(sent);
        String command = query.getOrDefault("command", "");
        JsonObject answer = isAuthentic(sent, query)
                ? api.handle("quorumfence", command, query)
                : JsonObject.of(
                        command.toLowerCase(Locale.ROOT) + "response",
                        // CloudStack only logs the key. A proxy may well quote it.
                        JsonObject.of("errorcode", 401, "errortext", "unable to verify " + query.get("apikey")));
        byte[] body = answer.encode().getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json;charset=utf-8");
        exchange.sendResponseHeaders(
                ((JsonObject) answer.iterator().next().getValue()).getInteger("errorcode", 200), body.length);
        try (exchange) {
            exchange.getResponseBody().write(body);
        }
    }

    private static boolean isAuthentic(Map<String, String> sent, Map<String, String> query) {
        StringJoiner unsigned = new StringJoiner("&");
        sent.forEach((name, value) -> {
            if (!name.equalsIgnoreCase("signature")) {
                unsigned.add(name + "=" + URLEncoder.encode(value, UTF_8).replace("+", "%20"));
            }
        });
        boolean isExpired = "3".equals(query.get("signatureversion"))
                && TestCloudApi.TIME.parse(query.get("expires"), Instant::from).isBefore(Instant.now());
        try {
            Mac mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(SECRET_KEY.getBytes(UTF_8), "HmacSHA1"));
            byte[] expected =
                    mac.doFinal(unsigned.toString().toLowerCase(Locale.ROOT).getBytes(UTF_8));
            return !isExpired
                    && API_KEY.equals(query.get("apikey"))
                    && Base64.getEncoder().encodeToString(expected).equals(query.get("signature"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Monotonic, and on the scale of the lab's timeline. */
    @Override
    public long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void after(long ms, Runnable action) {
        CompletableFuture.delayedExecutor(ms, TimeUnit.MILLISECONDS, thread).execute(action);
    }

    @Override
    public void start(String vm, String host, Consumer<Boolean> runs) {
        new Thread(() -> {
                    boolean started = libvirt.test(vm, host);
                    thread.execute(() -> runs.accept(started));
                })
                .start();
    }

    @Override
    public void stop(String vm, String host) {
        throw new UnsupportedOperationException("no test stops a VM over HTTP");
    }

    @Override
    public void close() {
        server.stop(0);
        thread.shutdownNow();
    }
}
