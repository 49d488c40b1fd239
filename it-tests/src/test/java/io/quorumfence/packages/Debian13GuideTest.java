package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows the guide's install page on Debian 13, then drains a host and runs the drill. */
@Nightly
class Debian13GuideTest {
    /** libvirt does not know the lab's FUSE storage as shared. */
    private static final String RECOVERY = "recovery: {mode: restart, migrationUnsafe: true}\n";

    @Test
    void aNewCellDrainsAHostAndSurvivesAPowerLoss() throws IOException {
        List<Guide.Block> guide = Guide.blocks("docs/guide/install.md", RECOVERY).stream()
                .filter(block -> !block.script().contains("--reinstall"))
                .toList();
        try (SystemdCell cell = SystemdCell.bare("debian-13", "trixie")) {
            assertThat(cell.host(1).run("cat /etc/debian_version")).startsWith("13.");
            assertThat(cell.host(1).run("virsh version --daemon")).contains("Running against daemon: 11.");
            var before = cell.qemuPids();
            Guide.follow(guide, cell);
            cell.awaitHealthy();
            assertThat(cell.qemuPids()).hasSize(3).isEqualTo(before);

            drainAndResume(cell);
            cutThePowerAndReturn(cell);
        }
    }

    private static void drainAndResume(SystemdCell cell) {
        cell.host(1).run("qf host drain kvm2");
        assertThat(cell.qemuPids().keySet()).hasSize(3).noneMatch(vm -> vm.startsWith("kvm2/"));
        cell.host(1).run("qf host resume kvm2");
        assertVmsAreAtHome(cell);
    }

    private static void cutThePowerAndReturn(SystemdCell cell) {
        SystemdHost first = cell.host(1);
        assertThat(first.run("qf status; qf plan --lose kvm3")).contains("vm3");
        cell.host(3).powerOff();
        first.await("qf status | grep 'being fenced'");
        first.await("{ virsh list --state-running; ssh kvm2 virsh list --state-running; } | grep vm3");
        assertThat(cell.qemuPids().keySet())
                .filteredOn(vm -> vm.endsWith("/vm3"))
                .hasSize(1);

        cell.host(3).powerOn();
        cell.awaitHealthy();
        assertThat(cell.host(3).qemuPids()).isEmpty();
        // Its own coordinator was off during the failover, and learns of it from the others.
        cell.host(3).await("qf explain vm vm3 | grep 'kvm3 is fenced'");
        first.run("qf host return kvm3");
        assertVmsAreAtHome(cell);
    }

    private static void assertVmsAreAtHome(SystemdCell cell) {
        cell.awaitHealthy();
        assertThat(cell.qemuPids()).containsOnlyKeys("kvm1/vm1", "kvm2/vm2", "kvm3/vm3");
    }
}
