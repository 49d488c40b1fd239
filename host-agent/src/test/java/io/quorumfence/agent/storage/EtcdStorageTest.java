package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.H1;
import static io.quorumfence.agent.storage.StorageBench.H2;
import static io.quorumfence.agent.storage.StorageBench.H3;
import static io.quorumfence.agent.storage.StorageBench.S1;
import static io.quorumfence.agent.storage.StorageContract.done;
import static io.quorumfence.agent.storage.StorageContract.slot;
import static io.quorumfence.agent.storage.StorageContract.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.quorumfence.agent.api.TestAuthority;
import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.agent.peer.TlsFiles;
import io.quorumfence.config.RemoteStorage;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Against three real members, over TLS with a client certificate. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EtcdStorageTest implements StorageContract {
    private final EtcdCluster cluster = new EtcdCluster();
    private RemoteStorage.Tls tls;
    private StorageBench bench;
    private String prefix;

    @BeforeAll
    void startEtcd(@TempDir Path home) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/etcd")), "skipped: etcd-server is not installed");
        TestAuthority authority = new TestAuthority(home);
        TlsFiles own = authority.host("h1");
        Process older =
                new ProcessBuilder("openssl", "ec", "-in", own.key().toString(), "-out", home + "/ec.key").start();
        assertThat(older.waitFor()).as("the key in the form that cfssl writes").isZero();
        tls = new RemoteStorage.Tls(
                Optional.of(own.ca().toString()),
                Optional.of(own.certificate().toString()),
                Optional.of(home + "/ec.key"));
        cluster.start(home, authority.host("localhost"));
    }

    @AfterAll
    void stopEtcd() {
        cluster.close();
    }

    @BeforeEach
    void open(@TempDir Path directory) {
        prefix = "/test/" + UUID.randomUUID();
        bench = new StorageBench(directory);
        use(cluster.secure(), tls);
    }

    private void use(List<String> endpoints, RemoteStorage.Tls files) {
        bench.serve(S1, new RemoteStorage.Etcd(endpoints, prefix, files, true, Duration.ofSeconds(15)));
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Override
    public StorageBench bench() {
        return bench;
    }

    @Override
    public AutoCloseable hang(HostId host) {
        return StorageBench.stopped(cluster.processes());
    }

    @Test
    void aWriteThatFailedNeverReplacesANewerOne() throws Exception {
        try (Relay relay = new Relay();
                StorageLink link = bench.link("h1")) {
            done(link, write('A'));
            relay.holding = true;
            assertThat(link.run(write('B')).failedStep()).isEqualTo(WorkerReply.STEP_UNKNOWN);
            relay.holding = false;
            done(link, write('C'));
            relay.deliver();
            assertThat(slot(link)).isEqualTo('C');
            done(link, write('D'));
        }
    }

    @Test
    void aWriteOfADeadAgentCannotLandOnceItsSuccessorHasRead() throws Exception {
        try (Relay relay = new Relay()) {
            try (StorageLink dead = bench.link("h1")) {
                done(dead, write('A'));
                relay.holding = true;
                dead.run(write('B'));
                relay.holding = false;
            }
            try (StorageLink successor = bench.link("h1")) {
                assertThat(slot(successor)).isEqualTo('A');
                relay.deliver();
                assertThat(slot(successor)).isEqualTo('A');
            }
        }
    }

    @Test
    void bothCopiesOfAFailedBallotMayLandWithoutShuttingTheWorker() throws Exception {
        bench.format(S1);
        try (Relay relay = new Relay()) {
            StorageAgent agent = bench.agent(H1, S1).opened(S1);
            relay.holding = true;
            CellRecord record = CellRecord.first(new CellId("lab1"), List.of(H1, H2, H3), List.of(S1));
            agent.workers.execute(new StorageCommand.BallotRound(S1, 1, BallotBlock.of(record)));
            assertThat(agent.await(StorageObservation.BallotsRead.class).io().ok())
                    .isFalse();
            relay.holding = false;
            relay.deliver();
            agent.workers.execute(new StorageCommand.ReadBallots(S1, 2));
            assertThat(agent.await(StorageObservation.BallotsRead.class).io().detail())
                    .isEmpty();
        }
    }

    @Test
    void aReadGoesThroughRaftAndAddsNoRevision() throws Exception {
        try (StorageLink link = bench.link("h1")) {
            done(link, write('A'));
            JsonObject before = leaderStatus();
            assertThat(slot(link)).isEqualTo('A');
            JsonObject after = leaderStatus();
            assertThat(after.getString("raftIndex")).isNotEqualTo(before.getString("raftIndex"));
            assertThat(after.getJsonObject("header").getString("revision"))
                    .isEqualTo(before.getJsonObject("header").getString("revision"));
        }
    }

    /** The read first, which waits until the leader has applied everything. */
    private JsonObject leaderStatus() {
        int leader = cluster.leader();
        cluster.post(leader, "/v3/kv/range", "{\"key\":\"AA==\"}");
        return new JsonObject(cluster.post(leader, "/v3/maintenance/status", "{}"));
    }

    @Test
    void namesAFullDatabaseAndGoesOnOnceItsAlarmIsDisarmed() throws Exception {
        String alarm = "{\"action\":\"%s\",\"memberID\":\"1\",\"alarm\":\"NOSPACE\"}";
        try (StorageLink link = bench.link("h1")) {
            cluster.post(0, "/v3/maintenance/alarm", alarm.formatted("ACTIVATE"));
            WorkerReply refused = link.run(write('A'));
            cluster.post(0, "/v3/maintenance/alarm", alarm.formatted("DEACTIVATE"));
            assertThat(refused.text()).contains("its database is full");
            done(link, write('B'));
            assertThat(slot(link)).isEqualTo('B');
        }
    }

    @Test
    void refusesAServerThatItCannotVerifyAndIsRefusedWithoutACertificate() {
        String endpoint = cluster.secure().get(0);
        use(List.of(endpoint.replace("localhost", "127.0.0.1")), tls);
        assertThatThrownBy(() -> bench.format(S1)).hasMessageContaining("No subject alternative names");
        use(List.of(endpoint), new RemoteStorage.Tls(Optional.empty(), tls.certificate(), tls.key()));
        assertThatThrownBy(() -> bench.format(S1)).hasMessageContaining("certification path");
        use(List.of(endpoint), new RemoteStorage.Tls(tls.ca(), Optional.empty(), Optional.empty()));
        assertThatThrownBy(() -> bench.format(S1)).hasMessageContaining("etcd at " + endpoint);
    }

    @Test
    @EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
    void writesOnWhenTheLeaderItTalksToFallsSilent() throws Exception {
        int leader = cluster.leader();
        List<String> endpoints = new ArrayList<>(cluster.secure());
        Collections.rotate(endpoints, -leader);
        use(endpoints, tls);
        try (StorageLink link = bench.link("h1")) {
            done(link, write('A'));
            try (AutoCloseable unused =
                    StorageBench.stopped(List.of(cluster.processes().get(leader)))) {
                done(link, write('B'));
                done(link, write('C'));
            }
            assertThat(slot(link)).isEqualTo('C');
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
    void readsNothingFromAMemberWithoutAMajority() throws Exception {
        use(cluster.secure().subList(0, 1), tls);
        try (StorageLink reader = StorageLink.open(
                StorageBench.NATIVES, bench.lock("h1", S1), bench.spec(S1), List.of(), System::nanoTime)) {
            slot(reader);
            try (AutoCloseable unused = StorageBench.stopped(cluster.processes().subList(1, EtcdCluster.MEMBERS))) {
                assertThat(reader.run(WorkerOp.read(SLOT_RANGE)).ok()).isFalse();
            }
        }
        Await.until("etcd has a leader again", () -> cluster.leader() >= 0);
    }

    @Test
    @EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
    void dropsOldHistory() throws Exception {
        String now = new JsonObject(cluster.post(0, "/v3/kv/range", "{\"key\":\"AA==\"}"))
                .getJsonObject("header")
                .getString("revision");
        try (StorageLink link = bench.link("h1")) {
            for (int i = 0; i < 2 * EtcdLink.COMPACT_EVERY; i++) {
                done(link, write('A'));
            }
        }
        EtcdClient client =
                new EtcdClient((RemoteStorage.Etcd) bench.spec(S1).remote().orElseThrow());
        try {
            assertThatThrownBy(() -> client.post(
                            "range", EtcdKeys.node().put("key", "AA==").put("revision", now)))
                    .hasMessageEndingWith("required revision has been compacted");
        } finally {
            client.close();
        }
    }

    /** Stands before a member as the storage's only endpoint. It can fail requests and deliver them later. */
    private final class Relay implements AutoCloseable {
        private final HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        private final List<String> held = new CopyOnWriteArrayList<>();
        volatile boolean holding;

        Relay() throws IOException {
            server.createContext("/", exchange -> {
                try (exchange) {
                    String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                    if (holding) {
                        held.add(request);
                        exchange.sendResponseHeaders(504, -1);
                    } else {
                        exchange.sendResponseHeaders(200, 0);
                        exchange.getResponseBody()
                                .write(cluster.post(0, "/v3/kv/txn", request).getBytes(StandardCharsets.UTF_8));
                    }
                }
            });
            server.start();
            use(List.of("http://127.0.0.1:" + server.getAddress().getPort()), RemoteStorage.Tls.NONE);
        }

        void deliver() {
            assertThat(held).isNotEmpty();
            held.forEach(request ->
                    assertThat(cluster.post(0, "/v3/kv/txn", request)).contains("revision"));
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }
}
