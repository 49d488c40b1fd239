package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A cell that qf cell init has made on one network. Disks on FUSE keep kvm1 and kvm2 from freezing; vm3 has none. */
@Nightly
class OneNetworkTest {
    private static final String STOPS = ": in an outage, this host would stop its VMs instead of pausing them: VM ";

    @Test
    void oneHostPausesItsVmThroughAnOutageAndTheOthersRestartTheirs() {
        try (SystemdCell cell = SystemdCell.bare("one-network")) {
            SystemdHost first = cell.host(1);
            cell.host(3).run("virsh destroy vm3; virsh detach-disk vm3 vda --config; virsh start vm3");
            cell.onEach(host -> {
                host.install(SystemdCell.CURRENT);
                host.run("systemctl mask quorumfence-classes");
            });
            cell.writeCellFile(
                    SystemdCell.cellFile(3, 1).replaceAll("addresses: \\{management: (\\S+), .*?}", "address: $1"));

            assertThat(first.run("qf cell init " + SystemdCell.CELL_FILE))
                    .contains("kvm1" + STOPS, "kvm2" + STOPS, "fuse.qf-stallfs")
                    .doesNotContain("kvm3" + STOPS);
            first.run("qf cell enforce");
            cell.awaitHealthy();
            assertThat(first.attempt("qf doctor").out())
                    .containsPattern("NOTE +freeze ")
                    .doesNotContainPattern("(WARN|FAIL) +(freeze|shared-link)");

            Map<String, Long> before = cell.qemuPids();
            cell.onEach(host -> {
                host.cut("management");
                host.fault("quorum1", "hang");
            });
            cell.host(3).await("test -s /run/quorumfence/frozen");
            first.await("! pgrep qemu-system");
            cell.host(2).await("! pgrep qemu-system");
            first.run("sleep 30"); // longer than a watchdog would take
            cell.onEach(host -> {
                host.mend("management");
                host.fault("quorum1", "ok");
            });

            cell.host(3).await("test ! -e /run/quorumfence/frozen");
            cell.awaitHealthy();
            assertThat(cell.hosts()).allMatch(SystemdHost::isOn);
            assertThat(cell.qemuPids()).hasSize(3).containsEntry("kvm3/vm3", before.get("kvm3/vm3"));
        }
    }
}
