package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.Version;
import io.quorumfence.testkit.Nightly;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Upgrades a cell from the latest release's packages under real systemd, as docs/guide/install.md says. */
@Nightly
class ReleaseUpgradeTest {
    @Test
    void anUpgradeTouchesNoVmAndLeavesEveryProgramInItsUnit() {
        try (SystemdCell cell = SystemdCell.bare("upgrade")) {
            Map<String, Long> vms = cell.qemuPids();
            cell.buildRelease();
            cell.setUp(SystemdCell.RELEASED, SystemdCell.cellFile(3, 3));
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
        }
    }
}
