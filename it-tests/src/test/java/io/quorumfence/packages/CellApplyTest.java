package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.ground.Command;
import io.quorumfence.testkit.Nightly;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Each change of {@code qf cell apply} under real systemd. The tests share one cell, and each can run alone. */
@Nightly
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CellApplyTest {
    private static final String APPLY = "qf cell apply " + SystemdCell.CELL_FILE + " ";
    private static final String FILE = SystemdCell.cellFile(3, 3);
    private static final String WRITTEN = "find /etc/quorumfence -type f -printf '%p %T@\\n' | sort;"
            + " systemctl show -p MainPID quorumfence-agent quorumfence-coordinator";

    private static SystemdCell cell;
    private static Map<String, Long> untouched;

    @BeforeAll
    static void setUp() {
        cell = SystemdCell.enforcing("cell-apply", 3);
        untouched = cell.qemuPids();
        assertThat(untouched).hasSize(3);
    }

    @AfterAll
    static void takeDown() {
        if (cell != null) {
            cell.close();
        }
    }

    @AfterEach
    void noVmHasStoppedAndNoThreadHasDied() {
        cell.host(3).run("! journalctl -t quorumfence-agent | grep -A9 'thread .* has ended'");
        assertThat(cell.qemuPids()).containsAllEntriesOf(untouched);
    }

    private static String apply(String file, String options) {
        cell.writeCellFile(file);
        return cell.host(1).run("set -o pipefail; " + APPLY + options + " 2>&1 | tee /root/said");
    }

    private static String refused(String file, String options) {
        cell.writeCellFile(file);
        Command.Output said = cell.host(1).attempt(APPLY + options);
        assertThat(said.code()).as(said.out()).isEqualTo(78);
        return said.out();
    }

    private static String withAgent(String keys) {
        return FILE.replace("agent: {", "agent: {" + keys + ", ");
    }

    /** Kills the command a moment after it has announced this step. */
    private static void interrupt(String options, String step) {
        cell.host(1).run("""
                %s >/root/said 2>&1 &
                for i in $(seq 300); do ! grep -q '%s' /root/said && kill -0 $! || break; sleep 1; done
                sleep 1
                cat /root/said
                kill -KILL $!""".formatted(APPLY + options, step));
    }

    @Test
    @Order(1)
    void aMatchingCellAndADryRunChangeNothing() {
        String before = cell.host(2).run(WRITTEN);
        assertThat(apply(FILE, "")).contains("Nothing to do");
        assertThat(apply(withAgent("deadlines: {self: 30s}"), "--dry-run"))
                .contains("deadlines.self: unset -> 30s", "an armed host takes the new deadlines only after");
        assertThat(refused(SystemdCell.cellFile(2, 3), "")).contains("to remove kvm3: it runs 1 VM");
        assertThat(cell.host(2).run(WRITTEN)).isEqualTo(before);
        assertThat(cell.host(3).run("qf status")).contains("3 coordinators are running");
    }

    @Test
    @Order(2)
    void aTokenReachesEveryCoordinatorOrTheMissedOnesAreNamed() {
        String use = "QF_TOKEN_FILE=/srv/vms/token qf hosts --coordinator https://192.0.2.13:8080";
        cell.writeCellFile(FILE);
        cell.host(2).run("qf token create cloud --role gate >/srv/vms/token");
        cell.host(1).await(use);
        cell.host(3).run("systemctl stop ssh");
        Command.Output said = cell.host(1).attempt("qf token revoke cloud");
        cell.host(3).run("systemctl start ssh");
        assertThat(said.code()).isEqualTo(69);
        assertThat(said.out()).contains("may still work on https://192.0.2.13:8080");
        assertThat(apply(FILE, "")).contains("update the tokens on kvm3");
        cell.host(1).await("[ $(" + use + " >/dev/null 2>&1; echo $?) = 77 ]");
    }

    /** Several changes share each round of restarts, which takes most of the time. */
    @Test
    @Order(3)
    void settingsModeAndCertificatesChangeThroughAnEditAndAnInterruption() {
        cell.host(2).run("echo 'rejoin: operator' >>/etc/quorumfence/agent.yaml");
        String shadow = withAgent("alerts: {timeout: 7s}") + "mode: shadow\n";
        assertThat(refused(shadow, "")).contains("kvm2: agent.yaml was edited there (rejoin: operator)", "--overwrite");
        assertThat(apply(shadow, "--overwrite"))
                .contains("kvm1, kvm2 and kvm3: alerts.timeout: unset -> 7s", "failover is off")
                .contains("kvm3: joined; self-fence shadow, hook off");
        cell.host(2).run("grep operator /etc/quorumfence/agent.yaml.edited");

        String certificates = "sha256sum /etc/quorumfence/tls/{ca,host,coordinator}.pem";
        List<String> before = cell.host(3).run(certificates).lines().toList();
        cell.writeCellFile(FILE + "mode: enforce\ncoordinator: {permit: {ttl: 3m}}\n");
        interrupt("--renew-certificates", "restart the agent on kvm2");
        assertThat(cell.host(1).run(APPLY + "; qf status"))
                .contains("kvm3: joined; self-fence stop-vms, hook enforce", "restart the coordinator on kvm3")
                .doesNotContain("renew the authority");
        assertThat(cell.host(3).run(certificates).lines()).doesNotContainAnyElementsOf(before);
    }

    @Test
    @Order(4)
    void aHostIsAddedGetsAVmAndIsRemoved() {
        SystemdHost spare = cell.spare();
        assertThat(apply(SystemdCell.cellFile(4, 3), "")).contains("kvm4: joined", "start a coordinator on kvm4");
        assertThat(spare.run("qf status")).contains("All 4 hosts are up", "4 coordinators are running");
        spare.define("vm4");
        spare.await("virsh start vm4");
        changeTheWatchdogTimeoutThroughADrain(spare);
        cell.host(1).await("! qf vms | grep 'vm4.*running'");
        assertThat(apply(FILE, "")).contains("take kvm4 out of the cell");
        spare.run("virsh start vm4; [ ! -e /etc/quorumfence/mac.key ]; ! systemctl is-active quorumfence-agent");
        assertThat(refused(SystemdCell.cellFile(4, 3), "")).contains("would stop the VMs that run there");
        spare.powerOff();
        assertThat(cell.host(1).run("qf status")).contains("All 3 hosts are up", "3 coordinators are running");
    }

    private static void changeTheWatchdogTimeoutThroughADrain(SystemdHost spare) {
        String file = SystemdCell.cellFile(4, 3).replace("kvm4,", "kvm4, agent: {deadlines: {watchdog: 11s}},");
        assertThat(apply(file, "")).contains("kvm4: an armed host takes the new deadlines only after a drain");
        assertThat(spare.run("pgrep -ax qf-keeper")).contains("--timeout-ms 10000");
        spare.run("virsh destroy vm4");
        spare.await("journalctl -t quorumfence-agent | grep 'arms its watchdog' | tail -1 | grep disarms");
        assertThat(apply(file, "")).contains("have waited for a drain").doesNotContain("the agent on kvm1");
        spare.assertHelpersAreInTheirUnits();
        assertThat(spare.run("pgrep -ax qf-keeper")).contains("--timeout-ms 11000");
    }

    @Test
    @Order(5)
    void theMacKeyIsRotatedThroughAnInterruption() {
        String digest = "sha256sum </etc/quorumfence/mac.key";
        String before = cell.host(3).run(digest);
        cell.writeCellFile(FILE);
        interrupt("--rotate-mac-key", "write with the new MAC key on kvm2");
        assertThat(apply(FILE, "")).contains("rotation of the MAC key is unfinished");
        assertThat(cell.host(3).run(digest))
                .isNotEqualTo(before)
                .isEqualTo(cell.host(1).run("sha256sum </root/cell1-keys/_cell/mac.key"));
        cell.host(3).run("qf record verify; qf status; [ ! -e /etc/quorumfence/mac.key.next ]");
    }

    @Test
    @Order(6)
    void vmsRestartWhenTheSecondHostDiesWhileTheFirstIsInMaintenance() {
        untouched = Map.of("kvm3/vm3", untouched.get("kvm3/vm3"));
        cell.writeCellFile(FILE);
        cell.host(1).run("virsh destroy vm1; scp -r " + SystemdCell.CELL_FILE + " /root/cell1-keys kvm3:");
        cell.host(1).attempt("systemctl poweroff");
        cell.host(3).await("qf hosts | grep -q 'kvm1.*shut-down'");
        assertThat(cell.host(3).attempt("qf status").out()).contains("2 of 3 coordinators are running");
        assertThat(cell.host(3).attempt(APPLY + "--rotate-mac-key").out()).contains("Boot or remove kvm1");
        cell.host(2).powerOff();
        cell.host(3).await("virsh list | grep -q 'vm2.*running'");
        untouched = new TreeMap<>(untouched);
        untouched.put("kvm3/vm2", cell.qemuPids().get("kvm3/vm2"));

        cell.host(3).run("sed -i /kvm2/d " + SystemdCell.CELL_FILE);
        String before = cell.host(3).run(WRITTEN);
        Command.Output said = cell.host(3).attempt(APPLY + "--off kvm2");
        // kvm1 still counts, so the stand-in of kvm3 could not keep the lease during a restart.
        assertThat(said.out()).contains("nothing was changed", "does not reach a majority of the hosts");
        assertThat(said.code()).isEqualTo(78);
        assertThat(cell.host(3).run(WRITTEN)).isEqualTo(before);
        cell.host(1).powerOn();
        cell.host(1).run("qf-agent cell await");
        assertThat(cell.host(3).run(APPLY + "--off kvm2")).contains("take kvm2 out of the cell", "matches its file.");
        assertThat(cell.host(3).attempt("qf status").out()).doesNotContain("kvm2 is");
    }
}
