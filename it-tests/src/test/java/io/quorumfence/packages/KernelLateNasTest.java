package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The cell runs on its own etcd, so recovery is at work all the time in which the VMs' disks are missing. */
@Nightly
class KernelLateNasTest {

    @Test
    void afterABlackoutTheVmsWaitForANasThatBootsAfterTheMountsHaveFailed() throws IOException {
        KernelCell cell = KernelCell.onEtcd();
        String disk = "/srv/vms/patient.raw";
        cell.start(cell.host(2), "patient", disk);
        cell.host(2).run("virsh autostart patient; sync");
        cell.awaitProtected("patient");
        // systemd would wait 90 s before it fails the mounts.
        cell.onEach("sed -i 's/ 0 0$/,x-systemd.mount-timeout=10&/' /etc/fstab; sync");

        cell.nas().powerOff();
        cell.powerCycleHosts();
        cell.onEach("journalctl -b -u srv-vms.mount | grep 'Failed to mount'");
        cell.awaitRecovery("patient", "blocked");
        cell.nas().powerOn();

        cell.awaitRecovery("patient", "\"state\":\"running\"");
        cell.nas().await("[ $(od -An -tu4 -j520 -N4 " + disk + ") = 2 ]");
        assertThat(cell.counts(cell.nas(), disk).errors()).isZero();
        cell.awaitProtected("patient");
    }
}
