package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.H1;
import static io.quorumfence.agent.storage.StorageBench.S1;
import static io.quorumfence.agent.storage.StorageContract.done;
import static io.quorumfence.agent.storage.StorageContract.slot;
import static io.quorumfence.agent.storage.StorageContract.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.config.RemoteStorage;
import io.quorumfence.model.HostId;
import io.quorumfence.testkit.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against a real monitor and OSD on loopback, with cephx. */
@EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RadosStorageTest implements StorageContract {
    private Path home;
    private @Nullable Process cluster;
    private StorageBench bench;
    private String object;

    @BeforeAll
    @Timeout(300)
    void startCeph(@TempDir Path directory) throws Exception {
        home = directory;
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/ceph-osd")), "skipped: ceph-osd is not installed");
        Path log = home.resolve("start.log");
        cluster = new ProcessBuilder(
                        "bash",
                        "../it-tests/src/main/lab/ceph.sh",
                        home.toString(),
                        "127.0.0.1",
                        Integer.toString(Ports.reserve()))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        while (!Files.exists(home.resolve("ready"))) {
            assertThat(cluster.waitFor(100, TimeUnit.MILLISECONDS))
                    .as(Files.readString(log))
                    .isFalse();
        }
    }

    @AfterAll
    void stopCeph() throws InterruptedException {
        if (cluster != null) {
            cluster.descendants().forEach(ProcessHandle::destroyForcibly);
            cluster.waitFor();
        }
    }

    @BeforeEach
    void open(@TempDir Path directory) {
        object = "cell-" + UUID.randomUUID();
        bench = new StorageBench(directory);
        use("client.conf", "quorumfence", "quorum", 15);
    }

    private void use(String conf, String user, String pool, int timeoutSeconds) {
        bench.serve(
                S1,
                new RemoteStorage.Rados(
                        home.resolve(conf).toString(),
                        user,
                        Optional.of(home.resolve("client.keyring").toString()),
                        pool,
                        object,
                        Duration.ofSeconds(timeoutSeconds)));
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
    public AutoCloseable hang(HostId host) throws IOException {
        long osd = Long.parseLong(Files.readString(home.resolve("osd.pid")).strip());
        return StorageBench.stopped(List.of(ProcessHandle.of(osd).orElseThrow()));
    }

    @Test
    void aWriteThatTimedOutIsUncertainAndItsTokenIsRevoked() throws Exception {
        use("client.conf", "quorumfence", "quorum", 3);
        try (StorageLink link = bench.link("h1")) {
            done(link, write('A'));
            String before = token();
            try (AutoCloseable unused = hang(H1)) {
                assertThat(link.run(write('B')).failedStep()).isEqualTo(WorkerReply.STEP_UNKNOWN);
            }
            done(link, write('C'));
            assertThat(token()).isNotEqualTo(before);
            assertThat(slot(link)).isEqualTo('C');
        }
    }

    /** The link learns of the other token only from the OSD's refusal, which a late write meets as well. */
    @Test
    void theOsdRefusesAWriteWithARevokedToken() throws Exception {
        try (StorageLink link = bench.link("h1")) {
            done(link, write('A'));
            String first = token();
            done(link, write('B'));
            assertThat(token()).isEqualTo(first);
            admin("rados", "-p", "quorum", "setxattr", object, "writer.h1", "revoked");
            done(link, write('C'));
            assertThat(token()).isNotIn(first, "revoked");
        }
    }

    @Test
    void aRemovedObjectFailsTheNextBeat() throws Exception {
        bench.format(S1);
        StorageAgent agent = bench.agent(H1, S1).opened(S1);
        admin("rados", "-p", "quorum", "rm", object);
        assertThat(agent.beat(S1).io().detail()).contains("run storage-init");
    }

    @ParameterizedTest
    @CsvSource({
        "none.conf, quorumfence, quorum, cephConf cannot be read",
        "client.conf, nobody, quorum, cannot log in to Ceph",
        "client.conf, quorumfence, none, the pool cannot be opened"
    })
    void namesTheSettingThatIsWrong(String conf, String user, String pool, String line) {
        use(conf, user, pool, 15);
        assertThatThrownBy(() -> bench.format(S1)).hasMessageContaining(line);
    }

    private String token() throws Exception {
        return admin("rados", "-p", "quorum", "getxattr", object, "writer.h1");
    }

    private String admin(String... command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("CEPH_CONF", home.resolve("ceph.conf").toString());
        Process process = builder.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
        return said;
    }
}
