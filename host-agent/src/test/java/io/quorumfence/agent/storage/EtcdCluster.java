package io.quorumfence.agent.storage;

import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.agent.peer.TlsFiles;
import io.quorumfence.testkit.Ports;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three real etcd members on loopback. Each has a port that demands a client certificate, and a plain one. */
final class EtcdCluster implements AutoCloseable {
    static final int MEMBERS = 3;

    private final List<Integer> ports =
            IntStream.generate(Ports::reserve).limit(3L * MEMBERS).boxed().toList();
    private final List<Process> members = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    void start(Path home, TlsFiles server) throws IOException {
        String all = IntStream.range(0, MEMBERS)
                .mapToObj(i -> "m" + i + "=" + peer(i))
                .collect(Collectors.joining(","));
        for (int i = 0; i < MEMBERS; i++) {
            ProcessBuilder member = new ProcessBuilder(
                    "/usr/bin/etcd",
                    "--name=m" + i,
                    "--data-dir=" + home.resolve("m" + i),
                    "--initial-cluster=" + all,
                    "--listen-peer-urls=" + peer(i),
                    "--initial-advertise-peer-urls=" + peer(i),
                    "--listen-client-urls=" + secure().get(i) + "," + plain(i),
                    "--advertise-client-urls=" + plain(i),
                    "--unsafe-no-fsync", // a slow disk would cause elections
                    "--client-cert-auth",
                    "--trusted-ca-file=" + server.ca(),
                    "--cert-file=" + server.certificate(),
                    "--key-file=" + server.key());
            member.environment().clear();
            members.add(member.redirectErrorStream(true)
                    .redirectOutput(home.resolve(i + ".log").toFile())
                    .start());
        }
        Await.until("etcd has a leader", () -> leader() >= 0);
    }

    private String peer(int member) {
        return "http://127.0.0.1:" + ports.get(2 * MEMBERS + member);
    }

    String plain(int member) {
        return "http://127.0.0.1:" + ports.get(MEMBERS + member);
    }

    List<String> secure() {
        return ports.stream()
                .limit(MEMBERS)
                .map(port -> "https://localhost:" + port)
                .toList();
    }

    List<ProcessHandle> processes() {
        return members.stream().map(Process::toHandle).toList();
    }

    /** -1 while there is none. */
    int leader() {
        return IntStream.range(0, MEMBERS).filter(this::leads).findFirst().orElse(-1);
    }

    private boolean leads(int member) {
        try {
            JsonObject status = new JsonObject(post(member, "/v3/maintenance/status", "{}"));
            return status.getString("leader", "")
                    .equals(status.getJsonObject("header", new JsonObject()).getString("member_id"));
        } catch (CompletionException notYet) {
            return false;
        }
    }

    String post(int member, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(plain(member) + path))
                .timeout(Duration.ofSeconds(20))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    @Override
    public void close() {
        members.forEach(member -> member.destroyForcibly().onExit().join());
    }
}
