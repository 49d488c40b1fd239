package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** VM disks and quorum storages on the kernel's NFS. SingleKernelTest has the exact times. */
@Nightly
class KernelNfsTest {
    /** Mounted on two hosts only, so that a VM has one destination. */
    private static final String PAIR = "/srv/pair";

    private KernelCell cell;

    @BeforeEach
    void findTheCell() throws IOException {
        cell = KernelCell.shared();
    }

    @AfterEach
    void repair() {
        cell.repair();
        cell.host(3).run("sed -i '/^[a-z_]*owner[a-z]* = 0/d' /etc/libvirt/qemu.conf; systemctl restart libvirtd");
        cell.onEach("! mountpoint -q %1$s || umount --lazy %1$s".formatted(PAIR));
    }

    @Test
    void aDeadHostsImageLockIsAnnouncedAndAwaited() {
        String disk = start(cell.host(2), "nfs-locked", "defaults");
        cell.awaitPage("/v1/hosts", "\"imageLockMs\":90000");
        cell.failOver(cell.host(2), cell.host(1), "nfs-locked");
        assertThat(cell.counts(cell.host(1), disk).boots()).isEqualTo(2);
    }

    @Test
    void heartbeatsOutlastAGracePeriodAndTheMissingClientsVmMoves() {
        SystemdHost home = cell.host(3);
        home.run("""
                printf '%s = 0\\n' dynamic_ownership remember_owner >>/etc/libvirt/qemu.conf
                systemctl restart libvirtd""");
        String disk = start(home, "nfs-soft", "softerr,timeo=50,retrans=2");
        home.cut("storage");
        cell.nas().run("""
                systemctl restart nfs-server
                sleep 30""");
        for (int survivor : List.of(1, 2)) {
            cell.host(survivor)
                    .run("! journalctl -u quorumfence-agent --since -30s | grep 'lost the storage majority'");
        }
        cell.nas().run("grep N /proc/fs/nfsd/v4_end_grace");

        home.run("while pgrep qemu-system >/dev/null; do sleep 5; done");
        cell.awaitWriting(cell.host(1), "nfs-soft");
        assertThat(cell.counts(cell.host(1), disk).boots()).isEqualTo(2);
    }

    @Test
    void rootSquashIsNamedWithARemedyThatWorks() {
        String export = "198.51.100.0/24:/srv/squashed";
        cell.nas().run("install -d -o root /srv/squashed; exportfs -o rw,no_subtree_check " + export);
        SystemdHost host = cell.host(1);
        mount(host, "squashed", "noac");
        assertThat(host.attempt("qf-agent storage check " + PAIR).out()).contains("no_root_squash", "anonymous user");
        cell.nas().run("chown nobody /srv/squashed");
        host.run("qf-agent storage check %1$s; umount %1$s".formatted(PAIR));
        cell.nas().run("exportfs -u " + export);
    }

    private String start(SystemdHost home, String vm, String options) {
        String disk = PAIR + "/" + vm + ".raw";
        mount(home, "vms", options);
        mount(cell.host(1), "vms", options);
        home.run("install -o libvirt-qemu -m 600 /dev/null " + disk);
        cell.start(home, vm, disk);
        cell.awaitProtected(vm);
        return disk;
    }

    private static void mount(SystemdHost host, String share, String options) {
        host.run("mount --mkdir -t nfs -o " + options + " 198.51.100.10:/srv/" + share + " " + PAIR);
    }
}
