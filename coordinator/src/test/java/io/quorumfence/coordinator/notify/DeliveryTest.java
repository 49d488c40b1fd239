package io.quorumfence.coordinator.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.coordinator.cell.TlsFiles;
import io.quorumfence.coordinator.fake.TestAuthority;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.coordinator.fake.Warmup;
import io.quorumfence.coordinator.notify.core.Notifier;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notice.Content;
import io.quorumfence.coordinator.protocol.Notice.Phase;
import io.quorumfence.coordinator.protocol.Notice.Topic;
import io.quorumfence.receiver.Receiver;
import io.quorumfence.receiver.ReceiverSection;
import io.quorumfence.testkit.Ports;
import io.quorumfence.yaml.Dialect;
import io.quorumfence.yaml.YamlSection;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mail and chat against real servers on loopback. */
class DeliveryTest {
    private static final String SECRET = "hunter2";
    private static final int STARTTLS = 0;
    private static final int IMPLICIT = 1;
    private static final int PLAIN = 2;
    private static final int HTTPS = 3;

    private static Path home;
    private static Path ca;
    private static Process servers;
    private static List<Integer> ports;
    private static Vertx vertx;
    private static Delivery delivery;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/aiosmtpd")), "skipped: python3-aiosmtpd is not installed");
        home = directory;
        Warmup.tls(home);
        Files.writeString(home.resolve("password"), SECRET + "\r\n");
        TlsFiles tls = new TestAuthority(home).files("localhost");
        ca = tls.ca();
        servers = new ProcessBuilder(
                        "/usr/bin/python3",
                        "src/test/python/receivers.py",
                        home.toString(),
                        "127.0.0.1",
                        tls.certificate().toString(),
                        tls.key().toString(),
                        "0")
                .redirectError(home.resolve("servers.log").toFile())
                .start();
        ports = Stream.of(servers.inputReader().readLine().split(" "))
                .map(Integer::valueOf)
                .toList();
        vertx = Vertx.vertx();
        delivery = Waits.on(Delivery.start(vertx, "c1"));
    }

    @AfterAll
    static void stop() {
        if (servers != null) {
            servers.destroy();
            Waits.on(vertx.close());
        }
    }

    private static Receiver receiver(String settings) {
        return YamlSection.read(
                        "f",
                        "receivers: [{name: r, " + settings + "}]",
                        new Dialect(Map.of(), true),
                        ReceiverSection::read)
                .get(0);
    }

    private static Notifier.Result probe(String settings) {
        return Waits.on(delivery.probe(receiver(settings)));
    }

    private static Notifier.Result send(String settings, String text, String... only) {
        Notice notice = new Notice(
                "c1.x.1",
                1,
                List.of(),
                0,
                new Topic("x", "", "critical"),
                new Content(Phase.BEGUN, 0, List.of(), List.of(), text, List.of(text, ".", "end")),
                List.of(),
                List.of(),
                List.of());
        return Waits.on(delivery.send(receiver(settings), List.of(notice), List.of(only)));
    }

    private static String mail(int kind) {
        return "type: mail, server: localhost, port: %d, tls: %s, from: qf@x.test, to: [ops@x.test], user: qf, "
                        .formatted(ports.get(kind), kind == IMPLICIT ? "implicit" : "starttls")
                + "passwordFile: " + home.resolve("password") + ", ca: " + ca;
    }

    private static String chat(String host, String path) throws IOException {
        String url = "https://" + host + ":" + ports.get(HTTPS) + "/" + path + "\n";
        return "type: chat, urlFile: " + Files.writeString(home.resolve("url"), url) + ", ca: " + ca;
    }

    private static JsonObject last(String kind) throws IOException {
        List<String> lines = Files.readAllLines(home.resolve(kind + ".jsonl"));
        return new JsonObject(lines.get(lines.size() - 1));
    }

    private static void assertFails(String settings, String why) {
        Notifier.Result result = send(settings, "x");
        assertThat(result.accepted()).as(settings).isFalse();
        assertThat(result.trouble()).contains(why).doesNotContain(SECRET, "Exception");
    }

    @Test
    void mailArrivesOverBothKindsOfTlsWithNamesAsText() throws IOException {
        assertThat(send(mail(STARTTLS), "büro is down").trouble()).isEmpty();
        assertThat(last("mail").getString("Subject")).isEqualTo("[c1] CRITICAL: büro is down");
        assertThat(last("mail").getString("text")).startsWith("büro is down\n\n.\n\nend");

        assertThat(send(mail(IMPLICIT), "=?utf-8?q?a=0Ab?=").trouble()).isEmpty();
        assertThat(last("mail").getString("Subject")).endsWith("= ?utf-8?q?a=0Ab?=");
        assertThat(last("mail").getString("X-Quorumfence-Id")).isEqualTo("c1.x.1");
    }

    @Test
    void nothingGoesToAServerThatIsNotVerified() throws IOException {
        for (int kind : List.of(STARTTLS, IMPLICIT)) {
            assertFails(mail(kind).replace("localhost", "127.0.0.1"), "certificate is not accepted");
            assertFails(mail(kind).replaceFirst(", ca: .*", ""), "certificate is not accepted");
        }
        assertFails(mail(PLAIN), "STARTTLS");
        assertFails(chat("127.0.0.1", SECRET), "certificate is not accepted");
    }

    @Test
    void aLocalRelayNeedsNeitherTlsNorALogin() {
        assertThat(send(mail(PLAIN).replace("starttls", "off").replaceFirst(", user: .*", ""), "x")
                        .trouble())
                .isEmpty();
    }

    @Test
    void aFailureNamesItsCauseAndNoSecret() throws IOException {
        Files.writeString(home.resolve("wrong"), SECRET + "x");
        assertFails(mail(STARTTLS).replace("/password", "/wrong"), "535");
        assertFails(mail(STARTTLS).replace("/password", "/missing"), "no such file");
        assertFails(mail(STARTTLS).replace("starttls", "implicit"), "TLS handshake");
        assertFails(chat("localhost", SECRET + "x"), "HTTP 404");
        assertFails(chat("localhost", SECRET + " x"), "must hold one URL");
    }

    @Test
    void aRefusedAddressIsReportedAndDoesNotHoldUpTheOthers() {
        assertThat(send(mail(STARTTLS).replace("[ops", "[gone@x.test, ops"), "x"))
                .isEqualTo(new Notifier.Result(true, "the server refuses gone@x.test"));
        assertFails(mail(STARTTLS).replace("[ops", "[gone@x.test, gone2"), "recipient");
    }

    @Test
    void chatShowsMarkupInANameAsCode() throws IOException {
        send(chat("localhost", SECRET), "db-1, <!channel> @all *a* [b](http://c) `d www.e.test at 03:12.");
        assertThat(last("chat").getString("text").lines())
                .contains("db-1, `‹!channel›` `@all` `*a*` `[b](http://c)` `'d` `www.e.test` at 03:12.");
    }

    @Test
    void aProbeChecksTheConnectionAndTheLoginAndSendsNothing() throws IOException {
        send(mail(STARTTLS), "before the probes");
        send(chat("localhost", SECRET), "before the probes");
        Files.writeString(home.resolve("wrong"), SECRET + "x");

        assertThat(probe(mail(STARTTLS)).trouble()).isEmpty();
        assertThat(probe(mail(IMPLICIT)).trouble()).isEmpty();
        assertThat(probe(chat("localhost", SECRET)).trouble()).isEmpty();
        assertThat(probe(mail(STARTTLS).replace("/password", "/wrong")).trouble())
                .contains("535")
                .doesNotContain(SECRET);
        assertThat(probe(chat("127.0.0.1", SECRET)).trouble()).contains("certificate is not accepted");

        assertThat(last("mail").getString("text")).contains("before the probes");
        assertThat(last("chat").getString("text")).contains("before the probes");
    }

    @Test
    void anAddressThatIsDeferredGetsTheMessageLaterAndAlone() throws IOException {
        String settings = mail(STARTTLS).replace("[ops", "[grey@x.test, gone@x.test, ops");
        Files.createFile(home.resolve("greylisting"));
        Notifier.Result first = send(settings, "x");
        assertThat(first.accepted()).isTrue();
        assertThat(first.trouble()).isEqualTo("the server refuses gone@x.test; the server defers grey@x.test");
        assertThat(first.retry().deferred()).containsExactly("grey@x.test");

        Files.delete(home.resolve("greylisting"));
        assertThat(send(settings, "x", "grey@x.test")).isEqualTo(new Notifier.Result(true, ""));
        assertThat(last("mail").getJsonArray("recipients")).containsExactly("grey@x.test");
    }

    @Test
    void aRefusalOfOneMessageDiffersFromAReceiverThatIsBrokenOrBusy() throws IOException {
        Files.writeString(home.resolve("wrong"), SECRET + "x");
        assertThat(send(mail(STARTTLS), "spam").retry().isRefused()).isTrue();
        assertThat(send(mail(STARTTLS).replace("/password", "/wrong"), "x")
                        .retry()
                        .isRefused())
                .isFalse();
        assertThat(send(chat("localhost", "status/413"), "x").retry().isRefused())
                .isTrue();
        assertThat(send(chat("localhost", "status/429"), "x").retry())
                .isEqualTo(new Notifier.Retry(false, 90_000, List.of()));
    }

    @Test
    void theGreetingAndTheFormatCanBeChosen() throws IOException {
        send(mail(STARTTLS) + ", ehlo: kvm.example.org", "x");
        assertThat(last("mail").getString("ehlo")).isEqualTo("kvm.example.org");

        send(chat("localhost", SECRET) + ", format: card", "*db* is down");
        JsonObject card =
                last("chat").getJsonArray("attachments").getJsonObject(0).getJsonObject("content");
        assertThat(card.getString("type")).isEqualTo("AdaptiveCard");
        assertThat(card.getJsonArray("body")
                        .getJsonObject(1)
                        .getJsonArray("inlines")
                        .getJsonObject(0))
                .isEqualTo(JsonObject.of("type", "TextRun", "text", "*db* is down"));
    }

    @Test
    void chatAndMailPassThroughAProxyThatWantsALogin() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/tinyproxy")), "skipped: tinyproxy-bin is not installed");
        int port = Ports.reserve();
        Path log = home.resolve("proxy.log");
        Path config = Files.writeString(
                home.resolve("proxy.conf"),
                "Listen 127.0.0.1\nPort %d\nTimeout 30\nLogLevel Connect\nBasicAuth qf %s\n".formatted(port, SECRET));
        Process proxy = new ProcessBuilder("/usr/bin/tinyproxy", "-d", "-c", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            String through = ", proxy: '127.0.0.1:" + port + "'";
            String login = through + ", proxyUser: qf, proxyPasswordFile: " + home.resolve("password");
            String chat = chat("localhost", SECRET);
            Waits.until("the proxy listens", () -> probe(chat + login).accepted());

            assertThat(send(chat + login, "by proxy").trouble()).isEmpty();
            assertThat(send(mail(STARTTLS) + login, "by proxy").trouble()).isEmpty();
            assertThat(last("chat").getString("text")).contains("by proxy");
            assertThat(last("mail").getString("text")).contains("by proxy");
            assertFails(chat + through, "407");
            assertFails(mail(STARTTLS) + through, "407");
        } finally {
            proxy.destroy();
        }
    }
}
