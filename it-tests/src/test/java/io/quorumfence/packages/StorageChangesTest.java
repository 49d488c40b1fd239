package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** docs/reference/storage-change.md under real systemd. The tests share one cell, and each can run alone. */
@Nightly
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StorageChangesTest {
    private static final String APPLY = "qf cell apply " + SystemdCell.CELL_FILE;
    private static final String ETCD = "http://198.51.100.12:2379";

    private static SystemdCell cell;

    @BeforeAll
    static void setUp() {
        cell = SystemdCell.enforcing("storage-changes", 1);
    }

    @AfterAll
    static void takeDown() {
        if (cell != null) {
            cell.close();
        }
    }

    /** The first run fails at kvm1's agent.yaml, after it has closed the old storage. */
    @Test
    @Order(1)
    void growsToThreeStoragesAlthoughTheCommandIsInterrupted() {
        SystemdHost first = cell.host(1);
        Map<String, Long> vms = cell.qemuPids();
        cell.writeCellFile(SystemdCell.cellFile(3, 3));
        first.run("cd /etc/quorumfence; rm -f agent.yaml.old; mkdir -p agent.yaml.old/agent.yaml");

        assertThat(first.run("! " + APPLY))
                .contains(
                        "storage s3 (/srv/quorum3/quorumfence.cell) is new",
                        "Failover and VM starts pause",
                        "Stopped in step");
        cell.host(2).await("journalctl -u quorumfence-agent | grep 'cell has changed to .s1, s2, s3.'");
        first.run("rm -r /etc/quorumfence/agent.yaml.old");

        assertThat(first.run(APPLY)).contains("matches its file.");
        cell.awaitHealthy();
        assertThat(cell.host(3).run("qf-agent record show")).contains("3 of 3 storages");
        assertThat(cell.qemuPids()).hasSize(3).isEqualTo(vms);
    }

    /** The failover at the end needs the new storage for a majority. */
    @Test
    @Order(2)
    void replacesADeadStorageByEtcdWhileAHostIsOff() throws IOException {
        SystemdHost first = cell.host(1);
        SystemdHost second = cell.host(2);
        SystemdHost third = cell.host(3);
        if (first.attempt("grep quorum3 /etc/quorumfence/agent.yaml").code() != 0) {
            cell.writeCellFile(SystemdCell.cellFile(3, 3));
            first.run(APPLY);
        }
        startEtcd(second);
        Map<String, Long> untouched = cell.qemuPids();
        untouched.remove("kvm3/vm3");
        third.powerOff();
        first.fault("quorum3", "hang");
        second.fault("quorum3", "hang");
        awaitFailover("vm3");
        Map<String, Long> vms = cell.qemuPids();
        assertThat(vms).hasSize(3).containsAllEntriesOf(untouched);
        cell.writeCellFile(
                SystemdCell.cellFile(3, 3).replace("/srv/quorum3", "{kind: etcd, endpoints: ['" + ETCD + "']}"));

        assertThat(first.run(APPLY + " || [ $? = 1 ]"))
                .contains("storage s4 (etcd", "kvm3 is down and was left out", "except for the above");
        third.powerOn();
        third.await("journalctl -b -u quorumfence-agent | grep 'cell has changed to .s1, s2, s4.'");
        third.define("vm4");
        assertThat(third.run("! virsh start vm4")).contains("Hook");
        assertThat(first.run(APPLY)).contains("restart the agent on kvm3").doesNotContain("the agent on kvm1");
        awaitOnlyTheAlertAboutEtcd();
        assertThat(cell.qemuPids()).isEqualTo(vms);

        third.run("virsh start vm4");
        first.await("qf vms | grep 'kvm3.*vm4.*running'");
        awaitOnlyTheAlertAboutEtcd();
        first.fault("quorum2", "hang");
        second.fault("quorum2", "hang");
        third.powerOff();
        awaitFailover("vm4");
        assertThat(cell.qemuPids()).hasSize(4).containsAllEntriesOf(vms);
    }

    /** etcd's only member runs on kvm2. The two other storages are a majority, so the cell can still lose any host. */
    private static void awaitOnlyTheAlertAboutEtcd() {
        cell.host(1).await("""
                qf status | tee /tmp/status
                grep -q 'All 3 hosts are up' /tmp/status &&
                [ "$(grep -o '[[][a-z-]*]$' /tmp/status)" = '[storage-needs-host]' ] &&
                grep -q 'The cell survives' /tmp/status""");
    }

    private static void awaitFailover(String vm) {
        cell.host(1).await("{ virsh list; ssh kvm2 virsh list; } | grep -q '" + vm + ".*running'");
    }

    private static void startEtcd(SystemdHost host) throws IOException {
        Files.copy(Path.of("/usr/bin/etcd"), host.lab().resolve("shared/etcd"), StandardCopyOption.COPY_ATTRIBUTES);
        host.run("systemd-run --unit etcd /shared/etcd --data-dir /var/lib/etcd --listen-client-urls " + ETCD
                + " --advertise-client-urls " + ETCD);
        host.await("curl -sf " + ETCD + "/health");
    }
}
