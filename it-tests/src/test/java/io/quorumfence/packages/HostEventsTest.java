package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** What happens to hosts over the years, under real systemd. The tests share one cell, and each can run alone. */
@Nightly
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HostEventsTest {
    private static final int LONGER_THAN_A_LEASE_S = 45;

    private static SystemdCell cell;

    @BeforeAll
    static void setUp() {
        String file = SystemdCell.cellFile(3, 3).replace("mode: restart", "mode: restart, migrateAtShutdown: false");
        cell = SystemdCell.madeBy("host-events", "events", bare -> bare.setUp(SystemdCell.CURRENT, file));
    }

    @AfterAll
    static void takeDown() {
        if (cell != null) {
            cell.close();
        }
    }

    @Test
    @Order(1)
    void theStandInKeepsTheVmsWhileTheAgentIsKilledOrStopped() {
        Map<String, Long> before = cell.qemuPids();
        SystemdHost third = cell.host(3);
        third.run("systemctl kill --kill-whom=main --signal=KILL quorumfence-agent");
        third.run("qf-agent cell await");
        // Past the watchdog and short of the kill: only raw sockets from within the sandbox keep the lease.
        third.run("""
                pid=$(systemctl show --value -p MainPID quorumfence-agent)
                kill -STOP "$pid" && sleep 16 && kill -CONT "$pid"
                """);
        third.run("systemctl stop quorumfence-agent; sleep " + LONGER_THAN_A_LEASE_S);
        assertThat(cell.host(1).attempt("qf status").out()).contains("stand-in");
        third.run("systemctl start quorumfence-agent");
        cell.awaitHealthy();
        assertThat(cell.qemuPids()).isEqualTo(before);
        third.assertHelpersAreInTheirUnits();
    }

    @Test
    @Order(2)
    void theCoordinatorNeedsNoExecutableTmp() {
        SystemdHost second = cell.host(2);
        second.run("mount -o remount,noexec /tmp; systemctl restart quorumfence-coordinator");
        second.await("curl -s --cacert /etc/quorumfence/tls/ca.pem https://127.0.0.1:8080/v1/hosts");
        second.run("mount -o remount,exec /tmp");
    }

    /** The coordinators are stopped, so that only libvirt starts VMs. The network comes after the agent. */
    @Test
    @Order(3)
    void libvirtStartsItsVmsAtBootOnceTheHostHasJoined() {
        Map<String, Long> others = pidsBesideThird();
        SystemdHost third = cell.host(3);
        third.define("auto");
        third.run("""
                printf 'ON_SHUTDOWN=suspend\\nON_BOOT=start\\n' >>/etc/default/libvirt-guests
                virsh autostart auto
                echo '  pre-up sleep 15' >/etc/network/late
                sed -i '/iface management/r /etc/network/late' /etc/network/interfaces.d/planes""");
        coordinators("disable");
        third.reboot();
        third.run("sed -i /pre-up/d /etc/network/interfaces.d/planes");
        assertThat(third.run("virsh domstate --reason vm3; virsh domstate --reason auto"))
                .containsSubsequence("running (restored)", "running (booted)");
        assertThat(third.run("journalctl -b")).doesNotContain("already in use", "refuses VM");
        assertThat(third.run("journalctl -b -1 -u quorumfence-keeper")).contains("Deactivated successfully");
        third.run("virsh autostart --disable auto; virsh destroy auto; virsh undefine auto");
        coordinators("enable");
        cell.awaitHealthy();
        assertThat(pidsBesideThird()).isEqualTo(others);
    }

    @Test
    @Order(4)
    void aVmThatWasSavedAtShutdownIsReportedAndResumedByRecovery() {
        Map<String, Long> others = pidsBesideThird();
        SystemdHost third = cell.host(3);
        third.run("printf 'ON_SHUTDOWN=suspend\\nON_BOOT=ignore\\n' >>/etc/default/libvirt-guests");
        third.shutDown();
        cell.host(1).await("qf status | grep 'vm3.*saved there'");
        third.powerOn();
        third.await("virsh domstate --reason vm3 | grep restored");
        cell.awaitHealthy();
        assertThat(pidsBesideThird()).isEqualTo(others);
    }

    @Test
    @Order(5)
    void aPowerLossMovesOnlyThatHostsVms() {
        Map<String, Long> others = pidsBesideThird();
        cell.host(3).powerOff();
        cell.host(1).await("{ virsh list; ssh kvm2 virsh list; } | grep -q 'vm3.*running'");
        cell.host(3).powerOn();
        cell.awaitHealthy();
        assertThat(cell.host(3).qemuPids()).isEmpty();
        assertThat(cell.qemuPids()).hasSize(3).containsAllEntriesOf(others);
    }

    /** Also covers what the earlier tests did to the peers. */
    @Test
    @Order(6)
    void theJournalHasPrioritiesAndNoStackTracesOfAPeersRestart() {
        cell.host(3).run("systemctl reload quorumfence-agent");
        cell.host(3).run("qf-agent cell await");
        SystemdHost first = cell.host(1);
        String agent = "journalctl -b --output=cat -t quorumfence-agent ";
        assertThat(first.run(agent + "-p info..info")).contains("The agent of kvm1 in cell cell1 has started");
        first.run("systemctl restart libvirtd");
        first.await(agent + "-p warning..warning | grep 'libvirt.*connection ended'");
        assertThat(first.run("journalctl -b --output=cat -t quorumfence-coordinator -p info..info"))
                .contains("serving https://");
        assertThat(first.run("journalctl -b --output=cat -u 'quorumfence-*'").lines())
                .noneMatch(line -> line.matches("<\\d>.*|\\d{4}-\\d\\d-\\d\\dT.*"))
                .filteredOn(line -> line.matches("[\\w.]+(Exception|Error)\\b.*"))
                .allMatch(line -> line.endsWith("Thread blocked"), "only from a machine that is too busy");
    }

    private static Map<String, Long> pidsBesideThird() {
        Map<String, Long> pids = cell.qemuPids();
        pids.keySet().removeIf(vm -> vm.startsWith("kvm3/"));
        return pids;
    }

    private static void coordinators(String verb) {
        cell.onEach(host -> host.run(
                "[ ! -e /etc/quorumfence/coordinator.yaml ] || systemctl " + verb + " --now quorumfence-coordinator"));
    }
}
