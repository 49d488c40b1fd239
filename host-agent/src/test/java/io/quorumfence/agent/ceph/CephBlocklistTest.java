package io.quorumfence.agent.ceph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.agent.ceph.Blocklist.Entry;
import io.quorumfence.agent.ceph.core.BlocklistCommand;
import io.quorumfence.agent.ceph.core.BlocklistInput;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.model.HostId;
import io.quorumfence.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Against a real monitor on loopback, with cephx. */
@EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class CephBlocklistTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final InetAddress PEER = address("192.0.2.2");
    private static final InetAddress PEER_SECOND = address("2001:db8::2");
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private Path home;
    private @Nullable Process cluster;

    @BeforeAll
    @Timeout(300)
    void startCeph(@TempDir Path directory) throws Exception {
        home = directory;
        System.setProperty(
                "qf.native", Path.of("target/native").toAbsolutePath().toString());
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/ceph-osd")), "skipped: ceph-osd is not installed");
        int port = Ports.reserve();
        Path log = home.resolve("start.log");
        cluster = new ProcessBuilder(
                        "bash", "../it-tests/src/main/lab/ceph.sh", home.toString(), "127.0.0.1", "" + port)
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
        System.clearProperty("qf.native");
        if (cluster != null) {
            cluster.descendants().forEach(ProcessHandle::destroyForcibly);
            cluster.waitFor();
        }
    }

    private Blocklist blocklist(String user, InetAddress own) {
        Optional<Path> keyring = Optional.of(home.resolve(user.equals("quorumfence") ? "client.keyring" : user));
        return new CephBlocklist(
                new AgentConfig.Blocklisting(home.resolve("client.conf"), user, keyring, LIMIT, Map.of(), true, false),
                List.of(own));
    }

    private void admin(String... words) {
        List<String> command = new ArrayList<>(
                List.of("ceph", "--conf", home.resolve("ceph.conf").toString()));
        command.addAll(List.of(words));
        ProgramRun run = ProgramRun.of(command, "", LIMIT);
        assertThat(run.code()).as(run.complaint()).isZero();
    }

    @Test
    void addsListsAndRemovesWholeAddresses() throws IOException {
        Blocklist blocklist = blocklist("quorumfence", LOOPBACK);
        admin("osd", "blocklist", "add", "192.0.2.2:0/0", "157784760");
        admin("osd", "blocklist", "add", "192.0.2.3:0/4711");
        assertThat(blocklist.list(LIMIT)).isEqualTo(Map.of(PEER, Entry.EXPIRING));
        blocklist.remove(PEER, LIMIT);
        blocklist.add(PEER, LIMIT);
        blocklist.add(PEER_SECOND, LIMIT);
        assertThat(blocklist.list(LIMIT)).isEqualTo(Map.of(PEER, Entry.LASTING, PEER_SECOND, Entry.LASTING));
        blocklist.remove(PEER, LIMIT);
        blocklist.remove(PEER_SECOND, LIMIT);
        assertThat(blocklist.list(LIMIT)).isEmpty();
    }

    @Test
    void theSetupCheckLeavesTheHostsOwnEntry() throws IOException {
        admin("osd", "blocklist", "add", "127.0.0.1:0/0");
        try {
            assertThat(blocklist("quorumfence", LOOPBACK).list(LIMIT)).containsKey(LOOPBACK);
        } finally {
            admin("osd", "blocklist", "rm", "127.0.0.1:0/0");
        }
    }

    @Test
    void theSurveyComparesTheAddressThatCephKnows() {
        HostId self = new HostId("h1");
        for (InetAddress listed : List.of(LOOPBACK, PEER)) {
            AgentConfig.Blocklisting config = new AgentConfig.Blocklisting(
                    home.resolve("client.conf"),
                    "quorumfence",
                    Optional.of(home.resolve("client.keyring")),
                    LIMIT,
                    Map.of(self, List.of(listed)),
                    true,
                    false);
            BlocklistInput found =
                    new CephQueries(config, self, () -> 0).run(new BlocklistCommand.Survey(LIMIT.toNanos()));
            BlocklistInput.Cluster cluster =
                    ((BlocklistInput.Surveyed) found).cluster().orElseThrow();
            assertThat(cluster.knowsListedAddress()).isEqualTo(listed.equals(LOOPBACK));
            assertThat(cluster.routes().routes()).anyMatch(route -> route.startsWith("monitor 127.0.0.1 "));
        }
    }

    @Test
    void namesAUserWithoutAKey() {
        assertThatThrownBy(() -> blocklist("nobody", LOOPBACK).list(LIMIT)).hasMessageContaining("cannot log in");
    }

    @Test
    void namesAnOwnAddressThatIsNotConfigured() {
        assertThatThrownBy(() -> blocklist("quorumfence", PEER).list(LIMIT))
                .hasMessageContaining("reaches Ceph from 127.0.0.1");
    }

    @Test
    void noticesAMissingCapabilityBeforeAnyFailover() {
        admin("auth", "get-or-create", "client.reader", "mon", "allow r", "-o", home + "/reader");
        assertThatThrownBy(() -> blocklist("reader", LOOPBACK).list(LIMIT)).hasMessageContaining("access denied");
    }

    @Test
    void theUserOfTheExampleSiteMayFenceAndWriteHeartbeats() throws IOException {
        String page = Files.readString(Path.of("../docs/guide/sites.md"));
        int begin = page.indexOf("ceph auth get-or-create");
        String create = page.substring(begin, page.indexOf("```", begin))
                .replace("/etc/ceph/ceph.client.quorumfence.keyring", "site")
                .replace("client.quorumfence", "client.site");
        String use = """
        export CEPH_CONF=client.conf CEPH_ARGS='--id site --keyring site'
        rados -p quorum put beat client.conf
        ceph osd down 7 --definitely-dead
        """;

        ProgramRun run = ProgramRun.of(
                List.of("env", "-C", home.toString(), "CEPH_CONF=ceph.conf", "sh", "-ec", create + use), "", LIMIT);

        assertThat(run.code()).as(run.complaint()).isZero();
        Blocklist blocklist = blocklist("site", LOOPBACK);
        blocklist.add(PEER, LIMIT);
        assertThat(blocklist.list(LIMIT)).containsKey(PEER);
        blocklist.remove(PEER, LIMIT);
    }

    private static InetAddress address(String literal) {
        try {
            return InetAddress.getByName(literal);
        } catch (IOException e) {
            throw new IllegalArgumentException(literal, e);
        }
    }
}
