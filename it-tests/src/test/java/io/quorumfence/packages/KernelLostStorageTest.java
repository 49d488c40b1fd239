package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Hosts that lose their storage networks and keep the management network. */
@Nightly
class KernelLostStorageTest {
    private static final String FILE = "/srv/vms/lost-nfs.raw";
    private static final String HOOK = "/etc/libvirt/hooks/qemu.d/zz-lab";

    private final KernelCell cell;

    KernelLostStorageTest() throws IOException {
        cell = KernelCell.shared();
    }

    @AfterEach
    void repair() {
        cell.host(3).attempt("rm -f /run/start-held " + HOOK);
        cell.repair();
    }

    @Test
    void vmOfALostLunMovesOnWhenItsDestinationLosesItsStoragesToo() {
        // With a VM on kvm1, the planner prefers kvm3.
        cell.start(cell.host(1), "lost-other", "/srv/vms/lost-other.raw");
        cell.start(cell.host(2), "lost-lun", KernelCell.LUN);
        cell.awaitProtected("lost-lun");
        cell.host(3).run("""
                install -D /dev/stdin %s <<'END'
                #!/bin/sh
                [ "$1 $2" = "lost-lun prepare" ] || exit 0
                touch /run/start-held
                while [ -e /run/start-held ]; do sleep 1; done
                exit 1
                END""".formatted(HOOK));

        cell.host(2).cut("storage", "third");
        cell.host(2).await("! pgrep -x qemu-system-x86");
        cell.host(3).await("test -e /run/start-held");
        assertThat(cell.recovery("lost-lun")).contains("has permit").doesNotContain("failed on");

        cell.host(3).cut("storage", "third");
        cell.host(3).run("rm /run/start-held " + HOOK);
        cell.awaitWriting(cell.host(1), "lost-lun");
        assertThat(cell.qemuPids()).containsOnlyKeys("kvm1/lost-lun", "kvm1/lost-other");
        assertThat(cell.counts(cell.host(1), KernelCell.LUN).boots()).isEqualTo(2);
    }

    /** The LUN keeps its path over the third network. */
    @Test
    void vmOnAHardMountMovesAfterItsHostHasMigratedTheOthersAndResetItself() {
        SystemdHost host = cell.host(2);
        cell.start(host, "lost-nfs", FILE);
        cell.start(host, "lost-lun", KernelCell.LUN);
        cell.awaitProtected("lost-nfs");
        cell.awaitProtected("lost-lun");

        host.cut("storage");

        cell.awaitPage("/v1/status", "kvm2 will reset itself");
        LiveCell.await(() -> !host.isOn(), Duration.ofMinutes(4), "kvm2 is not reset");
        cell.nas().await("[ $(od -An -tu4 -j520 -N4 " + FILE + ") = 2 ]");
        assertThat(cell.qemuPids()).hasSize(2);
        assertThat(cell.counts(cell.host(1), KernelCell.LUN).boots()).isEqualTo(1);
    }

    @Test
    void vmIsRestartedAfterItsNfsLocksWereLost() {
        SystemdHost host = cell.host(2);
        cell.start(host, "lost-nfs", FILE);
        Map<String, Long> before = cell.qemuPids();

        host.cut("storage");
        cell.awaitPage("/v1/status", "vm-disk-hangs");
        // As the server does when the client's lease has ended.
        cell.nas().run("""
                for info in $(grep -l 198.51.100.12: /proc/fs/nfsd/clients/*/info); do
                    echo expire >${info%info}ctl
                done""");
        assertThat(cell.qemuPids()).isEqualTo(before);
        host.mend("storage");

        cell.awaitPage("/v1/status", "restart the VM");
        cell.nas().await("[ $(od -An -tu4 -j520 -N4 " + FILE + ") = 2 ]");
        assertThat(cell.qemuPids()).hasSize(1).isNotEqualTo(before);
    }
}
