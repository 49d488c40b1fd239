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
 * Maintenance in a cell that was made by docs/guide/install.md alone, with guests that count their boots. The tests
 * share that cell, and each can run alone.
 */
@Nightly
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PatchDayTest {

    /** libvirt does not know the lab's FUSE storage as shared. */
    private static final String RECOVERY = "recovery: {mode: restart, migrationUnsafe: true}\n";

    private static final String BOOTS = "journalctl -q --list-boots | grep -vc IDX";

    private static SystemdCell cell;

    @BeforeAll
    static void followTheGuide() throws IOException {
        List<Guide.Block> guide = Guide.blocks("docs/guide/install.md", RECOVERY).stream()
                .filter(block -> !block.script().contains("--reinstall"))
                .toList();
        cell = SystemdCell.madeBy("patch-day", "guide", bare -> Guide.follow(guide, bare));
        cell.host(3).run("rm /root/.ssh/id_ed25519"); // Its VMs must migrate without root's ssh.
        for (int n = 1; n <= 3; n++) {
            cell.host(n).bootCounter("vm" + n);
        }
        cell.assertGuestsAreAtHomeInTheirFirstBoot();
    }

    @AfterAll
    static void takeDown() {
        if (cell != null) {
            cell.close();
        }
    }

    @Test
    @Order(1)
    void libvirtAcceptsOnlyTheMigrationKeysOfHosts() {
        SystemdHost third = cell.host(3);
        String own = "/etc/pki/quorumfence/own.key";
        String qemu = "/etc/pki/qemu/quorumfence/own.key";
        String tls = "/etc/quorumfence/tls/";
        assertThat(connects(third, own)).isTrue();
        assertThat(List.of(qemu, tls + "coordinator.{pem,key}", tls + "host.{pem,key}"))
                .noneMatch(files -> connects(third, files));
        assertThat(third.run("for key in " + own + " " + qemu + " " + tls + "*.key; do"
                        + " ! runuser -u libvirt-qemu -- test -r $key || echo $key; done"))
                .isEqualTo(qemu + "\n");
        String refusal = third.run("""
                        trap 'sed -i \\$d /etc/libvirt/libvirtd.conf' EXIT
                        echo 'tls_no_verify_certificate = 1' >>/etc/libvirt/libvirtd.conf
                        ! /usr/libexec/quorumfence/qf-migration enable 192.0.2.13 kvm3=192.0.2.13""");
        assertThat(refusal).contains("libvirtd.conf sets tls_no_verify_certificate");
    }

    /** A cell that began on 0.4 can still have a socket without restrictions. */
    @Test
    @Order(2)
    void applyTakesTheTlsPortOffTheGuestBridges() {
        SystemdHost first = cell.host(1);
        SystemdHost second = cell.host(2);
        second.run("""
                ip link add guests type bridge
                ip address add 203.0.113.1/24 dev guests
                ip link set guests up
                rm /etc/systemd/system/libvirtd-tls.socket.d/quorumfence.conf
                systemctl daemon-reload
                systemctl stop libvirtd-tls.socket
                systemctl restart libvirtd""");
        String onBridge = "bash -c ': </dev/tcp/203.0.113.1/16514'";
        second.run(onBridge);
        assertThat(first.run("! qf doctor " + SystemdCell.CELL_FILE))
                .containsOnlyOnce("is open to every network")
                .contains("TLS port on kvm2", "CPU features keep no VM");
        assertThat(first.run("qf cell apply " + SystemdCell.CELL_FILE)).containsOnlyOnce("restart libvirt");
        second.run("! " + onBridge + " && ip link delete guests");
        for (String address : List.of("192.0.2.12", "198.51.100.12")) {
            first.run("virsh -c qemu+tls://" + address + "/system hostname");
        }
        assertThat(first.run("qf cell apply " + SystemdCell.CELL_FILE)).contains("Nothing to do");
        cell.assertGuestsAreAtHomeInTheirFirstBoot();
    }

    @Test
    @Order(2)
    void doctorAndMigrationNameAClosedPortAndApplyOpensIt() {
        SystemdHost first = cell.host(1);
        cell.host(3).run("/usr/libexec/quorumfence/qf-migration disable");
        assertThat(first.run("! qf doctor " + SystemdCell.CELL_FILE))
                .contains("no VM can migrate from kvm2 to kvm3")
                .doesNotContain("from kvm1 to kvm2");
        assertThat(first.run("! qf cell reboot kvm3")).contains("HALTED at kvm3", "Next: run qf cell apply");
        assertThat(first.run("qf cell reboot --cancel")).contains("kvm3 is no longer drained");
        assertThat(first.run("qf cell apply " + SystemdCell.CELL_FILE)).contains("keys for live migration on kvm3");
        cell.assertGuestsAreAtHomeInTheirFirstBoot();
    }

    @Test
    @Order(3)
    void allHostsRebootAcrossAFailedCommandAndAnInterruption() {
        SystemdHost first = cell.host(1);
        SystemdHost second = cell.host(2);
        List<Integer> boots = boots();
        assertThat(first.run("qf vm policy vm3 --hosts kvm3; sleep 2; ! qf cell reboot"))
                .contains("vm3 CANNOT MOVE", "--stop vm3");
        first.run("qf vm policy vm3 --hosts kvm1,kvm2,kvm3; sleep 2");
        assertThat(first.run("! qf cell reboot --run 'echo no mirror; false'"))
                .contains("HALTED at kvm2", "  no mirror", "stays drained");
        assertThat(first.run("""
                        qf cell reboot --run 'echo "it'\\''s patched" >>/root/patched' >/root/said 2>&1 &
                        while kill -0 $! && ! grep -q 'kvm3: waiting for it to come back' /root/said; do sleep 1; done
                        kill -HUP $! || true
                        wait
                        cat /root/said""")).contains("kvm2: done", "INTERRUPTED: kvm3");
        assertThat(second.run("qf cell reboot")).contains("Continuing", "kvm1: vm1 to kvm2", "REBOOTED: kvm3 and kvm1");

        assertThat(boots()).isEqualTo(boots.stream().map(count -> count + 1).toList());
        cell.onEach(host -> assertThat(host.run("cat /root/patched")).isEqualTo("it's patched\n"));
        cell.assertGuestsAreAtHomeInTheirFirstBoot();
    }

    @Test
    @Order(4)
    void theHostThatRunsTheCommandFinishesByItself() {
        SystemdHost third = cell.host(3);
        third.define("pinned");
        third.run("virsh start pinned");
        third.await("qf vm policy pinned --hosts kvm3 && qf cell reboot kvm3 --dry-run | grep 'allows only'");
        String terminal = "{ echo y; sleep 300; } | script -qfc 'qf cell reboot kvm3 --stop pinned' /dev/null";
        assertThat(third.attempt(terminal).out())
                .contains("pinned WILL BE SHUT DOWN", "[y/N]", "This session ends with kvm3");
        third.await("journalctl -u quorumfence-reboot | grep 'REBOOTED: kvm3'");
        third.await("! systemctl is-enabled quorumfence-reboot");
        third.run("virsh destroy pinned; virsh undefine pinned");
        cell.assertGuestsAreAtHomeInTheirFirstBoot();
        assertThat(cell.host(1).run("qf cell reboot --dry-run")).contains("is over");
    }

    /** With migrate_tls_force, libvirt refuses to send guest memory unencrypted. */
    @Test
    @Order(5)
    void aPlainRebootMigratesFirstAndEncrypted() {
        cell.host(2).run("echo 'migrate_tls_force = 1' >>/etc/libvirt/qemu.conf; systemctl restart libvirtd");
        cell.awaitHealthy();
        cell.host(2).reboot();
        cell.assertGuestsAreAtHomeInTheirFirstBoot();
    }

    @Test
    @Order(6)
    void theFirstHostIsErasedAndReplacedAndItsOldKeyIsRefused() {
        SystemdHost second = cell.host(2);
        second.run("scp -p kvm1:/etc/pki/quorumfence/own.key /root/old-kvm1.key");
        assertThat(connects(second, "/root/old-kvm1.key")).isTrue();
        HostReplacement.replaceFirstHost(cell);
        assertThat(connects(second, "/root/old-kvm1.key")).isFalse();
        second.run("qf vm migrate vm1 kvm1");
        assertThat(cell.qemuPids()).containsOnlyKeys("kvm1/vm1", "kvm2/vm2", "kvm3/vm3");
    }

    /** Whether libvirt on kvm2 accepts the certificate in these files. virsh would not even present a foreign one. */
    private static boolean connects(SystemdHost from, String files) {
        String said = from.run("""
                set -- %s
                sleep 4 | openssl s_client -quiet -no_ign_eof -state -connect 192.0.2.12:16514 \\
                    -cert $1 -key ${2:-$1} | od -An -tx1 | sed 's/^/answer/'""".formatted(files));
        assertThat(said).contains("write certificate verify");
        return said.contains("answer 01");
    }

    private static List<Integer> boots() {
        return cell.hosts().stream()
                .map(host -> Integer.valueOf(host.run(BOOTS).strip()))
                .toList();
    }
}
