package io.quorumfence.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpMetricsTest {
    private static final int CALLERS = 20;

    @Test
    void noLabelHoldsWhatACallerChose(@TempDir Path directory) throws IOException {
        try (Rig rig = new Rig(directory)) {
            int port = rig.get("/health").uri().getPort();
            for (int i = 1; i <= CALLERS; i++) {
                String headers = " HTTP/1.1\r\nHost: invented" + i + "\r\nConnection: close\r\n\r\n";
                send(port, i, "INVENTED" + i + " /invented" + i + headers);
                send(port, i, "GET /v1/hosts/invented" + i + "?invented=" + i + headers);
                send(port, i, "invented" + i + " is no request\r\n\r\n");
            }

            Waits.until(
                    "the requests are counted",
                    () -> series(rig).stream()
                            .anyMatch(line ->
                                    line.startsWith("vertx_http_server_requests_total") && line.contains("404")));

            assertThat(series(rig))
                    .noneMatch(line -> line.matches("(?i).*(invented|127\\.0\\.1\\.).*"))
                    .anyMatch(line -> line.contains("method=\"OTHER\""))
                    .anyMatch(line -> line.startsWith("vertx_http_server_requests_total{code=\"200\",method=\"GET\"}"));
        }
    }

    /** Vert.x drops metrics without a word when its modules' versions do not match. */
    @Test
    void everyLibraryMetricIsStillServed(@TempDir Path directory) throws IOException {
        List<String> released = Files.readAllLines(Path.of("src/test/resources/library-metrics.txt"));
        try (Rig rig = new Rig(directory)) {
            rig.get("/v1/hosts");
            Set<String> served = new TreeSet<>();
            Waits.until("agents were asked and callers answered", () -> {
                series(rig).forEach(line -> served.add(line.replaceAll("=\"[^\"]*\"| \\S+$", "")));
                return Stream.of("server", "client")
                        .allMatch(side -> served.toString().contains("vertx_http_" + side + "_response_bytes"));
            });
            assertThat(served).containsAll(released);
        }
    }

    private static List<String> series(Rig rig) {
        return rig.get("/metrics")
                .body()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    /** Each caller has an address of its own. */
    private static void send(int port, int caller, String request) throws IOException {
        InetAddress from = InetAddress.getByAddress(new byte[] {127, 0, 1, (byte) caller});
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port, from, 0)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            socket.getInputStream().readAllBytes();
        }
    }
}
