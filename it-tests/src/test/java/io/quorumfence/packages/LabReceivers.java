package io.quorumfence.packages;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Debian's aiosmtpd and Alertmanager and a chat webhook, in the network of kvm3. Hosts see their files in /shared. */
final class LabReceivers implements AutoCloseable {
    static final String SETTINGS = """
            receivers:
              - {name: ops, type: mail, server: 192.0.2.13, port: 2500, from: qf@example.org, to: [ops@example.org],
                 user: qf, passwordFile: /root/password, ca: /root/ca.pem}
              - {name: chat, type: chat, severity: info, urlFile: /root/url, ca: /root/ca.pem}
              - {name: pager, type: alertmanager, severity: critical, url: "http://192.0.2.13:9093"}
            """;

    final String secret = UUID.randomUUID().toString();

    private final SystemdHost host;
    private final Path home;
    private final List<Process> running = new ArrayList<>();

    LabReceivers(SystemdHost host) throws IOException {
        this.host = host;
        home = Files.createDirectories(host.lab().resolve("shared/receivers"));
        Files.writeString(home.resolve("password"), secret);
        Files.writeString(home.resolve("url"), "https://192.0.2.13:2503/" + secret);
        Files.writeString(home.resolve("alertmanager.yml"), "route: {receiver: none}\nreceivers: [{name: none}]\n");
        Command.of("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=receivers")
                .with(
                        "-addext",
                        "subjectAltName=IP:192.0.2.13",
                        "-keyout",
                        home.resolve("key"),
                        "-out",
                        home.resolve("ca.pem"))
                .check("cannot make the receivers' certificate");
    }

    void start() throws IOException {
        spawn(
                "/usr/bin/python3",
                Checkout.find().home().resolve("coordinator/src/test/python/receivers.py"),
                home,
                "192.0.2.13",
                "ca.pem",
                "key",
                2500);
        // It ends with its input too, and so with this process.
        spawn(
                "bash",
                "-c",
                "prometheus-alertmanager --config.file=alertmanager.yml --storage.path=data"
                        + " --cluster.listen-address= --web.listen-address=192.0.2.13:9093 & cat; kill $!; wait");
        host.await("curl -sf 192.0.2.13:9093/-/ready && ss -ltn | grep -q :2503");
    }

    private void spawn(Object... words) throws IOException {
        Stream<Object> beside =
                Stream.of("bash", SystemdHost.SCRIPTS.resolve("systemd-host.sh"), "beside", host.lab(), host.name());
        running.add(new ProcessBuilder(Stream.concat(beside, Stream.of(words))
                        .map(String::valueOf)
                        .toList())
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(home.resolve("log").toFile()))
                .start());
    }

    /** Subject and text of each mail but the tests. */
    List<String> mails() {
        return read("mail")
                .map(mail -> mail.getString("Subject") + "\n" + mail.getString("text"))
                .toList();
    }

    List<String> chatHeadlines() {
        return read("chat")
                .map(post -> post.getString("text").lines().findFirst().orElseThrow())
                .toList();
    }

    /** The summaries of Alertmanager's active alerts but the tests. */
    List<String> firing() {
        return new JsonArray(host.run("curl -sf 192.0.2.13:9093/api/v2/alerts"))
                .stream()
                        .map(alert -> ((JsonObject) alert)
                                .getJsonObject("annotations")
                                .getString("summary"))
                        .filter(summary -> !summary.startsWith("a test"))
                        .toList();
    }

    private Stream<JsonObject> read(String kind) {
        return host.run("cat /shared/receivers/" + kind + ".jsonl")
                .lines()
                .filter(line -> !line.contains("TEST:"))
                .map(JsonObject::new);
    }

    void stop() throws IOException {
        for (Process process : running) {
            process.getOutputStream().close();
            process.onExit().join();
        }
        running.clear();
    }

    @Override
    public void close() throws IOException {
        stop();
    }
}
