package io.quorumfence.agent.fencing.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.quorumfence.agent.api.TestAuthority;
import io.quorumfence.agent.peer.MemberTls;
import io.quorumfence.agent.peer.TlsFiles;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.testkit.Nightly;
import io.quorumfence.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Real members on loopback, with and without a host's certificate. Member {@code i} has the address 127.0.0.i. */
class ClusterTlsTest {
    /** What a member sends first, and what it answers to that. */
    private static final String PROTOCOL = "HZC";

    @RegisterExtension
    final ClusterBench bench = new ClusterBench();

    @TempDir
    Path elsewhere;

    private final CellId cell = new CellId("test-" + UUID.randomUUID());
    private final List<HazelcastInstance> members = new ArrayList<>();
    private final List<Socket> sockets = new ArrayList<>();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
            // Every member warns at its start that this detector is off.
            if (line.getLevel().isGreaterOrEqual(Level.WARN)
                    && !line.getLoggerName().endsWith("SlowOperationDetector")) {
                warnings.add(line.getFormattedMessage());
            }
        }
    };
    private int port;

    record Payload(String text) {}

    @BeforeEach
    void listen() throws Exception {
        port = Ports.reserve();
        appender.start();
        root.addAppender(appender);
    }

    @AfterEach
    void end() throws IOException {
        root.detachAppender(appender);
        members.forEach(member -> member.getLifecycleService().terminate());
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void onlyAHostsCertificateReachesHazelcast() throws Exception {
        member(1, Optional.of(host(1)), 1);
        SSLContext anonymous = SSLContext.getInstance("TLS");
        TrustManagerFactory trust = host(2).files().trust().getTrustManagerFactory(host(2).vertx());
        anonymous.init(null, trust.getTrustManagers(), null);

        Socket reset = greeted();
        reset.setSoLinger(true, 0);
        reset.close();
        List<Socket> strangers = List.of(
                asked(secured(anonymous)),
                asked(secured(impostor().context())),
                asked(secured(bench.tls(bench.files("coordinator")).context())),
                asked(connected()),
                asked(asked(greeted())),
                connected());
        Socket host = asked(secured(host(2).context()));

        assertThat(answer(host)).isEqualTo(PROTOCOL);
        for (Socket stranger : strangers) {
            assertThat(answer(stranger))
                    .as("caller %d", strangers.indexOf(stranger))
                    .isEmpty();
        }
        assertThat(warnings).singleElement().asString().contains("connection with 127.0.0.1 refused");
    }

    @Test
    @Nightly
    void aMemberWithoutKeysStaysAloneAndLogsNoError() throws Exception {
        HazelcastInstance first = member(1, Optional.of(host(1)), 1);

        HazelcastInstance keyless = member(2, Optional.empty(), 1, 2, 3);
        HazelcastInstance second = member(3, Optional.of(host(3)), 1, 2, 3);

        assertThat(keyless.getCluster().getMembers()).hasSize(1);
        assertThat(second.getCluster().getMembers())
                .hasSize(2)
                .contains(first.getCluster().getLocalMember());
        assertThat(HazelcastLocks.of(keyless).tryLock(new HostId("h9"), 0, 60_000))
                .isTrue();
        assertThat(HazelcastLocks.of(second).tryLock(new HostId("h9"), 0, 60_000))
                .isTrue();
        assertThat(warnings).isNotEmpty().allMatch(line -> line.contains("127.0.0.2 refused: it does not use TLS"));
    }

    /** Somebody else holds a host's address and port, and would admit the host. */
    @Test
    @Nightly
    void aHostDoesNotJoinAMemberWithoutAHostsCertificate() throws Exception {
        member(1, Optional.of(impostor()), 1);
        member(2, Optional.of(bench.tls(bench.files("coordinator"))), 2);

        HazelcastInstance host = member(3, Optional.of(host(3)), 1, 2, 3);

        assertThat(host.getCluster().getMembers()).hasSize(1);
    }

    @Test
    void hostsExchangeValuesOfManyRecordsAndBuildNoClassByReflection() throws Exception {
        IMap<Integer, Object> first = member(1, Optional.of(host(1)), 1).getMap("test");
        IMap<Integer, Object> second = member(2, Optional.of(host(2)), 1, 2).getMap("test");
        Random random = new Random(1);

        for (int key = 0; key < 20; key++) {
            byte[] value = new byte[random.nextInt(1 << (key + 2))];
            random.nextBytes(value);
            first.set(key, value);
            assertThat(second.get(key)).isEqualTo(value);
        }

        assertThatThrownBy(() -> first.set(0, new Payload("text")))
                .hasStackTraceContaining("ReflectiveCompactSerializationUnsupportedException");
    }

    private MemberTls host(int position) {
        return bench.tls(bench.files("h" + position));
    }

    /** It has a host's name from another authority, and trusts the cell's. */
    private MemberTls impostor() throws Exception {
        TlsFiles foreign = new TestAuthority(elsewhere).host("h2");
        return bench.tls(new TlsFiles(host(9).files().ca(), foreign.certificate(), foreign.key()));
    }

    /** Returns when it has joined one of the known members, or has given up and formed a cluster of its own. */
    private HazelcastInstance member(int position, Optional<MemberTls> tls, int... known) throws Exception {
        List<String> addresses =
                IntStream.of(known).mapToObj(i -> "127.0.0." + i).toList();
        Config config = HazelcastConfig.of(new ClusterSettings(cell, "127.0.0." + position, addresses, port));
        HazelcastInstance member = ClusterNode.member(config, tls);
        members.add(member);
        return member;
    }

    private Socket connected() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.setSoTimeout(60_000);
        return socket;
    }

    private Socket greeted() throws IOException {
        Socket socket = connected();
        socket.getOutputStream().write(TlsConnection.GREETING);
        assertThat(socket.getInputStream().read()).isEqualTo(TlsConnection.GREETING);
        return socket;
    }

    private Socket secured(SSLContext context) throws IOException {
        return context.getSocketFactory().createSocket(greeted(), "h1", port, true);
    }

    private static Socket asked(Socket socket) throws IOException {
        socket.getOutputStream().write(PROTOCOL.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    /** Empty when the member closes the connection instead. */
    private static String answer(Socket socket) throws IOException {
        try {
            return new String(socket.getInputStream().readNBytes(PROTOCOL.length()), StandardCharsets.US_ASCII);
        } catch (SSLException | SocketException closed) {
            return "";
        }
    }
}
