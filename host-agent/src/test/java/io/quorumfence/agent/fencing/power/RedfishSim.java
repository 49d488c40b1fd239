package io.quorumfence.agent.fencing.power;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** As much of a Redfish BMC as fence_redfish uses, on loopback. It acts on each request only after a delay. */
final class RedfishSim implements AutoCloseable {
    static final String SYSTEM = "/redfish/v1/Systems/1";

    private static final String PASSWORD = "not-secret";

    private final HttpsServer server;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<String> methods = new CopyOnWriteArrayList<>();
    private volatile boolean isOn = true;

    RedfishSim(Path directory, Duration delay) throws IOException, GeneralSecurityException, InterruptedException {
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(selfSigned(directory.resolve("bmc.p12"))));
        server.createContext("/", request -> {
            String body = new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            var unused = timer.schedule(() -> answer(request, body), delay.toMillis(), TimeUnit.MILLISECONDS);
        });
        server.start();
    }

    private static SSLContext selfSigned(Path file) throws IOException, GeneralSecurityException, InterruptedException {
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        new ProcessBuilder(
                        keytool,
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=bmc",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        file.toString())
                .start()
                .waitFor();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        return tls;
    }

    private int answer(HttpExchange request, String body) throws IOException {
        methods.add(request.getRequestMethod());
        if (request.getRequestMethod().equals("POST")) {
            isOn = !body.contains("ForceOff");
        }
        String page = switch (request.getRequestURI().getPath()) {
            case "/redfish/v1" -> "{'Systems': {'@odata.id': '/redfish/v1/Systems'}}";
            case "/redfish/v1/Systems" -> "{'Members': [{'@odata.id': '" + SYSTEM + "'}]}";
            case SYSTEM ->
                "{'PowerState': '" + (isOn ? "On" : "Off") + "', 'Actions': {'#ComputerSystem.Reset': {'target': '"
                        + SYSTEM + "/Reset'}}}";
            default -> "{}";
        };
        byte[] bytes = page.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        try (request) {
            request.sendResponseHeaders(200, bytes.length);
            request.getResponseBody().write(bytes);
        }
        return bytes.length;
    }

    int port() {
        return server.getAddress().getPort();
    }

    /** Of the requests that it has answered, in their order. */
    List<String> methods() {
        return List.copyOf(methods);
    }

    boolean isOn() {
        return isOn;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        server.stop(0);
    }
}
