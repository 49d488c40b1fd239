package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * A cell on libvirt's modular daemons, with RHEL's defaults. Each VM needs the storage and network daemons, which end
 * while they are idle. The tests share that cell and run in order.
 */
@Nightly
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ModularDaemonsTest {
    /** libvirt does not know the lab's FUSE storage as shared. */
    private static final String RECOVERY = "recovery: {mode: restart, migrationUnsafe: true}\n";

    private static SystemdCell cell;

    @BeforeAll
    static void followTheGuide() throws IOException {
        cell = SystemdCell.bare("modular", "modular");
        cell.onEach(ModularDaemonsTest::useAPoolAndANetwork);
        var before = cell.qemuPids();
        // The doctor warns of libvirt-guests, and the operator goes on.
        Guide.follow(
                Guide.blocks("docs/guide/install.md", RECOVERY).stream()
                        .filter(block -> !block.script().contains("--reinstall")
                                && !block.script().contains("qf doctor"))
                        .toList(),
                cell);
        cell.assertGuestsAreAtHomeInTheirFirstBoot();
        assertThat(cell.qemuPids()).isEqualTo(before);
        cell.host(1).run("qf hook status; pgrep -x virtqemud; ! pgrep -x libvirtd");
        for (String unit : List.of("quorumfence-agent", "quorumfence-coordinator")) {
            assertThat(cell.host(1).run("readlink /proc/$(systemctl show -P MainPID " + unit + ")/exe"))
                    .startsWith("/usr/lib/quorumfence/");
        }
    }

    @AfterAll
    static void takeDown() {
        if (cell != null) {
            cell.close();
        }
    }

    /** systemd starts no idle daemon during a shutdown, and without libvirt-guests it terminates the VMs that stay. */
    @Test
    @Order(1)
    void aPlainRebootMigratesOneVmAndRestartsOneThatCannotMove() {
        SystemdHost third = cell.host(3);
        third.define("pinned");
        third.run("virsh start pinned; ! systemctl is-active libvirt-guests");
        third.await("qf vm policy pinned --hosts kvm3 && qf plan --drain kvm3 | grep 'allows only'");

        third.reboot();

        third.await("virsh domstate pinned | grep running");
        third.run("virsh destroy pinned; virsh undefine pinned");
        cell.assertGuestsAreAtHomeInTheirFirstBoot();
        assertThat(cell.host(1).run("qf explain host kvm3")).doesNotContain("failed");
    }

    @Test
    @Order(2)
    void theDoctorsRemediesSetUpLibvirtGuests() {
        assertThat(cell.host(1).run("! qf doctor"))
                .contains(
                        "systemctl enable --now libvirt-guests",
                        "set ON_SHUTDOWN=shutdown in /etc/sysconfig/libvirt-guests");

        cell.onEach(host -> host.run("""
                systemctl enable --now libvirt-guests
                echo ON_SHUTDOWN=shutdown >>/etc/sysconfig/libvirt-guests"""));

        assertThat(cell.host(1).run("qf doctor")).contains("each host reaches libvirt on each other");
        assertThat(cell.host(1).run("qf cell apply")).contains("Nothing to do");
    }

    @Test
    @Order(3)
    void aRollingRebootKeepsEveryGuestRunning() {
        SystemdHost first = cell.host(1);

        assertThat(first.attempt("qf cell reboot").out()).contains("kvm2: done", "kvm3: done");

        first.await("journalctl -u quorumfence-reboot | grep REBOOTED");
        cell.assertGuestsAreAtHomeInTheirFirstBoot();
    }

    /** An update of libvirt restarts each daemon, and virtqemud keeps its clients' dead connections to the others. */
    @Test
    @Order(4)
    void aVmFailsOverAfterTheOtherDaemonsRestarted() {
        SystemdHost first = cell.host(1);
        cell.onEach(host -> host.run("systemctl try-restart virt{network,storage,secret,nwfilter,proxy}d"));

        cell.host(3).powerOff();

        first.await("{ virsh list --state-running; ssh kvm2 virsh list --state-running; } | grep vm3");
        first.assertCounts("vm3", 2);
        cell.host(3).powerOn();
        cell.awaitHealthy();
        assertThat(cell.host(3).attempt("virsh start vm3").code()).isNotZero();
        first.run("qf host return kvm3");
        assertThat(cell.qemuPids()).containsOnlyKeys("kvm1/vm1", "kvm2/vm2", "kvm3/vm3");
        first.assertCounts("vm3", 2);
    }

    private static void useAPoolAndANetwork(SystemdHost host) {
        String vm = host.name().substring(1);
        host.run("""
                printf 'auto br0\\niface br0 inet manual\\n  pre-up ip link add br0 type bridge\\n' \\
                    >/etc/network/interfaces.d/guests
                ifup br0
                echo "<network><name>guests</name><forward mode='bridge'/><bridge name='br0'/></network>" |
                    virsh net-define /dev/stdin
                virsh 'net-autostart guests; net-start guests'
                virsh 'pool-define-as vms dir --target /srv/vms; pool-autostart vms; pool-start vms'
                virsh destroy %1$s
                virsh dumpxml %1$s | sed "s/type='file'/type='volume'/; s,file='/srv/vms/,pool='vms' volume='," |
                    virsh define /dev/stdin
                virsh attach-interface %1$s network guests --model virtio --config
                dd if=/shared/guest.bin of=/srv/vms/%1$s.raw conv=notrunc,fsync
                virsh start %1$s""".formatted(vm));
    }
}
