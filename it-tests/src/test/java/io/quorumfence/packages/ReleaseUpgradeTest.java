package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.Version;
import io.quorumfence.testkit.Nightly;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Upgrades a cell from the latest release's packages under real systemd, and restores its archive. */
@Nightly
class ReleaseUpgradeTest {

    private static final String EVENTS = "jq -c '.events[] | [.id, .text]'";

    @Test
    void anUpgradeTouchesNoVmAndLeavesEveryProgramInItsUnit() {
        try (SystemdCell cell = SystemdCell.bare("upgrade")) {
            Map<String, Long> vms = cell.qemuPids();
            cell.buildRelease();
            cell.onEach(host -> host.bootCounter(host.name().substring(1)));
            cell.host(3).define("spare");
            cell.setUp(SystemdCell.RELEASED, SystemdCell.cellFile(3, 3));
            cell.host(1).run("qf vm policy vm3 --hosts kvm2,kvm3; qf token create anna --role read >/root/anna.token");
            String history = cell.host(1).run("qf events | " + EVENTS);
            assertThat(history).isNotBlank();
            cell.host(1).run("qf cell backup /root/cell1.backup; mkdir /srv/vms/safe");
            cell.host(1).run("cp -a /root/cell1.backup /root/cell1-keys /root/anna.token /srv/vms/safe");

            for (SystemdHost host : cell.hosts()) {
                host.run("apt-get install -y ./quorumfence-agent_*.deb");
                host.run("qf-agent --check && systemctl restart quorumfence-agent");
                host.run("qf-agent cell await");
                host.assertHelpersAreInTheirUnits();
                cell.awaitHealthy();
            }
            cell.onEach(host -> host.run("apt-get install -y ./quorumfence-coordinator_*.deb"));
            cell.awaitHealthy();
            cell.host(1).run("qf hook status");
            assertThat(cell.host(1).run("qf hosts").lines())
                    .filteredOn(line -> line.endsWith(Version.NUMBER))
                    .hasSize(3);
            String apply = "qf cell apply " + SystemdCell.CELL_FILE;
            assertThat(cell.host(1).run(apply)).doesNotContain("restart the agent");
            assertThat(cell.host(1).run(apply)).contains("Nothing to do");
            assertThat(cell.qemuPids()).hasSize(3).isEqualTo(vms);
            cell.assertGuestsAreAtHomeInTheirFirstBoot();
            assertThat(cell.host(1)
                            .run("qf events --token-file /root/anna.token | " + EVENTS)
                            .lines())
                    .containsAll(history.lines().toList());
            failOverByTheOldPolicy(cell);
            restoreTheOldArchive(cell);
        }
    }

    private static void failOverByTheOldPolicy(SystemdCell cell) {
        cell.host(3).powerOff();

        cell.host(2).await("virsh domstate vm3 | grep running");
        cell.host(2).assertCounts("vm3", 2);
        assertThat(cell.qemuPids()).containsOnlyKeys("kvm1/vm1", "kvm2/vm2", "kvm2/vm3");
        cell.host(1).run("qf vm start spare kvm1");
        assertThat(cell.qemuPids()).containsKey("kvm1/spare");
    }

    private static void restoreTheOldArchive(SystemdCell cell) {
        SystemdHost first = cell.host(1);
        cell.reinstall(cell.hosts());
        first.run("cp -a /srv/vms/safe/* /root; for host in kvm1 kvm2 kvm3; do ssh -n $host true; done");

        assertThat(first.run("qf cell restore /root/cell1.backup")).contains("qf vm start vm1 vm2 vm3");
        first.run("qf cell enforce");
        first.await("qf hook status");

        assertThat(cell.qemuPids()).isEmpty();
        assertThat(first.run("qf vms --token-file /root/anna.token")).contains("vm1", "vm2", "vm3", "spare");
        assertThat(first.run("! qf vm start vm3 kvm1")).contains("kvm1");
        first.run("qf vm start vm1 kvm1; qf vm start vm3 kvm3");
        first.assertCounts("vm1", 2);
        cell.host(3).assertCounts("vm3", 3);
    }
}
