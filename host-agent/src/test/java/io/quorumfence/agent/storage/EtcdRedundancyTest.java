package io.quorumfence.agent.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.agent.api.TestAuthority;
import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.config.RemoteStorage;
import io.quorumfence.model.Redundancy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Against three real members. */
class EtcdRedundancyTest {

    @Test
    void aHostMayGoWhileTheOtherMembersAreAMajority(@TempDir Path home) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/etcd")), "skipped: etcd-server is not installed");
        try (EtcdCluster cluster = new EtcdCluster()) {
            cluster.start(home, new TestAuthority(home).host("localhost"));
            List<String> all = IntStream.range(0, 3).mapToObj(cluster::plain).toList();
            String leader = all.get(cluster.leader());
            int follower = (cluster.leader() + 1) % 3;
            Await.until(
                    "all members follow",
                    () -> IntStream.range(0, 3)
                            .allMatch(member -> cluster.post(member, "/v3/maintenance/status", "{}")
                                    .contains("\"leader\"")));

            assertThat(ask(all, List.of(leader))).contains(Redundancy.of("etcd", 1, "", null));
            assertThat(ask(all, all).orElseThrow().why()).contains("3 of 3 members on one host");
            assertThatThrownBy(() -> ask(List.of(leader), List.of(leader))).hasMessageContaining("list all members");

            ProcessHandle stopped = cluster.processes().get(follower);
            stopped.destroyForcibly();
            stopped.onExit().join();
            assertThat(ask(all, List.of(leader)))
                    .contains(Redundancy.of(
                            "etcd",
                            0,
                            "it would lose its majority, because " + all.get(follower) + " does not take part",
                            null));
            assertThat(ask(all, List.of(all.get(follower)))).isEmpty();
        }
    }

    @Test
    void onlyAnAddressOfThisHostMakesAMemberItsOwn() {
        assertThat(new EtcdRedundancy(etcd(List.of("http://127.0.0.1:2379"))).isHere())
                .isTrue();
        assertThat(new EtcdRedundancy(etcd(List.of("http://203.0.113.254:2379"))).isHere())
                .isFalse();
    }

    private static Optional<Redundancy> ask(List<String> endpoints, List<String> own) throws IOException {
        EtcdRedundancy etcd = new EtcdRedundancy(etcd(endpoints), own::contains);
        try {
            return etcd.ask();
        } finally {
        }
    }

    private static RemoteStorage.Etcd etcd(List<String> endpoints) {
        return new RemoteStorage.Etcd(endpoints, "/test", RemoteStorage.Tls.NONE, false, Duration.ofSeconds(30));
    }
}
