package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** The off switch and the restore from an archive, under real systemd. The tests share one cell; each can run alone. */
@Nightly
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WaysOutTest {
    private static final String FACTS = "bash /srv/vms/safe/vm-facts.sh ";

    /** The guest's UEFI shell stores a boot entry at its first boot, and lists the entries at every boot. */
    private static final String UEFI_GUEST = """
            mkdir /tmp/win
            echo win >/tmp/win/loader.efi
            sed s/NAME/win/ /srv/vms/safe/startup.nsh >/tmp/win/startup.nsh
            qemu-img convert -O raw fat:floppy:/tmp/win /srv/vms/win11.raw
            sed 's,/qf/vm,/srv/vms,; s,/var/log/qf/,/var/log/libvirt/qemu/console-,' /srv/vms/safe/win11.xml |
                virsh define /dev/stdin
            virsh autostart win11
            virsh start win11""";

    private static final String CONSOLE = "/var/log/libvirt/qemu/console-win11.log";

    private static SystemdCell cell;

    @BeforeAll
    static void setUp() {
        cell = SystemdCell.enforcing("ways-out", 3);
    }

    @AfterAll
    static void takeDown() {
        if (cell != null) {
            cell.close();
        }
    }

    @Test
    @Order(1)
    void theOffSwitchStopsAFailoverUntilItIsUndone() {
        SystemdHost second = cell.host(2);
        Map<String, Long> survivors = cell.qemuPids();
        survivors.remove("kvm3/vm3");
        cell.host(3).powerOff();
        second.await("qf hosts | grep -E 'kvm3 +(suspected|fencing)'");

        assertThat(second.run("qf cell disable --by ann || [ $? = 1 ]"))
                .containsPattern("DISABLED +kvm1")
                .containsPattern("DISABLED +kvm2")
                .containsPattern("NOT YET +kvm3");
        // Longer than the rest of a failover by time, with a restart of an agent by its unit.
        second.run("systemctl restart quorumfence-agent; sleep 75");
        assertThat(second.run("qf status || true")).contains("ann has disabled Quorumfence");
        assertThat(cell.qemuPids()).isEqualTo(survivors);

        cell.host(1).run("qf cell enable || [ $? = 1 ]");
        second.await("{ virsh list; ssh kvm1 virsh list; } | grep -q 'vm3.*running'");
        assertThat(cell.qemuPids()).hasSize(3).containsAllEntriesOf(survivors);
        cell.host(3).powerOn();
        cell.awaitHealthy();
    }

    @Test
    @Order(2)
    void threeErasedHostsGetAUefiGuestWithATpmBackFromAnArchive() throws IOException {
        SystemdHost first = cell.host(1);
        furnish();
        follow("backup");
        assertThat(first.run("stat -c %a /root/cell1.backup")).isEqualTo("600\n");
        assertThat(first.run("! qf cell backup /root/cell1.backup")).contains("exists");
        assertThat(first.run("! qf cell restore /root/cell1.backup")).contains("agent.yaml on kvm1, kvm2 and kvm3");
        first.run("cp -a /root/cell1.backup /root/cell1-keys /srv/vms/safe");

        cell.reinstall(List.of(first, cell.host(2)));
        first.run("cp -a /srv/vms/safe/cell1* /root; ssh -n kvm1 true; ssh -n kvm2 true");
        first.run("qf cell show --archive /root/cell1.backup | grep -v 'host: kvm3' >/root/two.yaml");
        assertThat(first.run("! qf cell restore /root/cell1.backup --file /root/two.yaml --off kvm3"))
                .contains("the cell still runs");

        cell.reinstall(List.of(cell.host(3)));
        first.run("ssh -n kvm3 true");
        follow("restore");
        first.await("qf hook status");
        assertThat(first.run("qf vms")).contains("win11", "vm1", "vm2", "vm3", "spare", "passing");
        assertThat(cell.qemuPids()).isEmpty();
        cell.onEach(host -> assertThat(host.run("virsh list --all --name")).isBlank());
        assertThat(first.run("! qf cell restore /root/cell1.backup")).contains("agent.yaml on kvm1, kvm2 and kvm3");
        assertRestored();
    }

    private static void furnish() throws IOException {
        SystemdHost second = cell.host(2);
        Path safe = Files.createDirectories(second.lab().resolve("storage/vms/safe"));
        Path scenario = Checkout.find().home().resolve("it-tests/scenarios/everyday-vms");
        for (Path file : List.of(
                scenario.resolve("startup.nsh"),
                scenario.resolve("win11.xml"),
                SystemdHost.SCRIPTS.resolve("vm-facts.sh"))) {
            Files.copy(file, safe.resolve(file.getFileName()));
        }
        second.run("mkdir /qf; ln -s /srv/vms /qf/vm\n" + UEFI_GUEST);
        cell.onEach(host -> host.run("install -D -m 640 /dev/stdin /etc/quorumfence/site/token <<<bearer"));
        second.define("spare");
        second.define("passing");
        second.run("virsh start passing; virsh undefine passing");
        cell.host(1).run("""
                        qf token create anna --role read >/srv/vms/safe/anna.token
                        qf vm class vm2 ignore --why test
                        echo http://127.0.0.1:9/secret >/root/chat.url
                        qf cell show >/root/cell.yaml
                        echo 'receivers: [{name: chat, type: chat, urlFile: /root/chat.url}]' >>/root/cell.yaml
                        webhook='webhook: {url: "http://127.0.0.1:9", tokenFile: /etc/quorumfence/site/token}'
                        sed -i "s|^agent: {|&alerts: {$webhook}, |" /root/cell.yaml
                        qf cell apply /root/cell.yaml""");
        second.await("grep -aq end-of-entries " + CONSOLE);
        assertThat(second.run(FACTS + "record win11")).contains("qf-entry-win", "endorsement key");
        cell.host(1).run("qf vm policy win11 --hosts kvm2,kvm3 --prefer kvm3; sleep 10");
    }

    private static void assertRestored() {
        SystemdHost first = cell.host(1);
        SystemdHost third = cell.host(3);
        first.run("qf vms --token-file /srv/vms/safe/anna.token || [ $? = 1 ]");
        assertThat(third.run("cd /etc/quorumfence; cat receivers/cell1/chat.url site/token; stat -c %a site/token"))
                .isEqualTo("http://127.0.0.1:9/secret\nbearer\n640\n");
        assertThat(first.run("! qf vm start win11 kvm1")).contains("kvm1");

        first.run("qf vm dumpxml win11 --live; qf vm start win11");
        third.await("grep -aq qf-entry-win " + CONSOLE);
        assertThat(third.run("mkdir /qf; ln -s /srv/vms /qf/vm; " + FACTS + "check win11"))
                .contains("qf-entry-win", "endorsement key");
        third.await("virsh list --autostart --name | grep -x win11");
        first.run("qf vm start vm1 kvm1; qf vm start passing kvm1; qf vm migrate spare kvm2");
        cell.host(2).run("virsh start spare");
        assertThat(cell.qemuPids()).containsOnlyKeys("kvm3/win11", "kvm1/vm1", "kvm1/passing", "kvm2/spare");
        assertThat(first.run("qf cell apply")).contains("Nothing to do");
        first.run("qf cell backup /root/second.backup");
    }

    private static void follow(String command) throws IOException {
        List<Guide.Block> blocks = Guide.blocks("docs/guide/backup.md", "").stream()
                .filter(block -> block.script().startsWith("qf cell " + command))
                .toList();
        assertThat(blocks).hasSize(1);
        Guide.follow(blocks, cell);
    }
}
