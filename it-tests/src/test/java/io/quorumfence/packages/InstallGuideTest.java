package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Runs the commands of docs/guide/install.md as they stand there, on three hosts with systemd that run VMs and have
 * nothing of ours. The tests share that cell, and each can run alone.
 */
@Nightly
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class InstallGuideTest {
    private static final Pattern RECIPE = Pattern.compile("(?s)```sh\n(.*?)```");
    private static final Pattern EXAMPLE_VM = Pattern.compile("6b1f6b0e-[0-9a-f-]{27}");

    private static SystemdCell cell;
    private static Map<String, Long> vms;

    @BeforeAll
    static void followTheGuide() throws IOException {
        List<Guide.Block> guide = Guide.blocks("docs/guide/install.md", "");
        assertThat(guide).filteredOn(block -> block.script().startsWith("qf ")).hasSizeGreaterThanOrEqualTo(3);
        cell = SystemdCell.bare("install-guide");
        vms = cell.qemuPids();
        Guide.follow(guide, cell);
    }

    @AfterAll
    static void takeDown() {
        if (cell != null) {
            cell.close();
        }
    }

    @Test
    @Order(1)
    void theCellIsHealthyAndNoVmWasTouched() {
        cell.awaitHealthy();
        cell.host(1).run("qf hook status");
        cell.onEach(host -> {
            host.assertHelpersAreInTheirUnits();
            host.await("test -s /var/lib/quorumfence/agent.jsa");
            assertThat(host.run("systemctl --failed --no-legend")).isEmpty();
        });
        assertThat(cell.qemuPids()).hasSize(3).isEqualTo(vms);
    }

    @Test
    @Order(2)
    void initIsRepeatable() {
        SystemdHost first = cell.host(1);
        String files = "find /etc/quorumfence /root/cell1-keys -type f -printf '%p %T@\\n' | sort";
        String before = first.run(files);
        assertThat(first.run("qf cell init /root/cell.yaml"))
                .contains("kvm3: joined; self-fence stop-vms, hook enforce");
        assertThat(first.run("! qf cell init /root/cell.yaml --keys /root/other"))
                .contains("belongs to an existing cell");
        assertThat(first.run(files)).isEqualTo(before);
        assertThat(first.run("! qf-agent cell require-silent kvm3")).contains("still sends heartbeats");
        assertThat(first.run("curl -s -w '%{http_code}' --cacert /etc/quorumfence/tls/ca.pem"
                        + " https://192.0.2.12:8080/v1/hosts"))
                .endsWith("401");
    }

    @Test
    @Order(3)
    void qfWorksOnAnotherHostWhileTheFirstCoordinatorIsDown() {
        SystemdHost third = cell.host(3);
        third.run("qf hosts\nrm -r /etc/quorumfence/coordinators ~/.config/quorumfence");
        assertThat(third.run("! qf hosts")).contains("qf cell apply");
        cell.host(1).run("qf cell apply /root/cell.yaml\nsystemctl stop quorumfence-coordinator\nqf hosts");
        assertThat(third.run("systemctl stop quorumfence-coordinator\nqf hosts"))
                .contains("asking https://192.0.2.12:8080");
        assertThat(third.attempt("qf host release kvm3 --why test").code()).isEqualTo(77);
        cell.onEach(host -> host.run("systemctl start quorumfence-coordinator"));
        cell.awaitHealthy();
    }

    @Test
    @Order(4)
    void aReinstalledHostRejoinsByTheRunbook() throws IOException {
        SystemdHost first = cell.host(1);
        SystemdHost second = cell.host(2);
        second.run("virsh destroy vm2");
        Map<String, Long> others = cell.qemuPids();
        second.await("! virsh list --name | grep . && qf status");
        String said = second.attempt("qf doctor --test-watchdog kvm2").out();
        assertThat(second.isOn()).as(said).isFalse();
        second.powerOff();
        second.wipe();
        second.powerOn();
        second.install(SystemdCell.CURRENT);
        first.acceptNewHostKey(second);
        Guide.follow(Guide.blocks("docs/reference/reinstall.md", ""), cell);
        assertThat(first.run("qf doctor /root/cell.yaml || [ $? = 1 ]")).contains("equal on the 3 hosts");
        second.await("qf status && qf hook status");
        assertThat(cell.qemuPids()).isEqualTo(others);
    }

    /** Peers log in by the account that the package has made, and the VM starts by docs/reference/integrations.md. */
    @Test
    @Order(5)
    void aHostWithoutAgentAndStandInIsFencedOverSsh() throws IOException {
        cell.host(2).define("vm3");
        cell.host(3).run("systemctl stop quorumfence-stand-in quorumfence-agent");
        Matcher recipe = RECIPE.matcher(Guide.page("docs/reference/integrations.md"));
        assertThat(recipe.find()).isTrue();
        String call = EXAMPLE_VM
                .matcher(recipe.group(1))
                .replaceAll(SystemdHost.uuidOf("vm3").toString());
        assertThat(cell.host(1).run(call)).contains("ALLOW");
        assertThat(cell.host(1).run("qf decisions")).contains("sibling-ssh");
        assertThat(cell.qemuPids())
                .containsKey("kvm2/vm3")
                .doesNotContainKey("kvm3/vm3")
                .containsEntry("kvm1/vm1", vms.get("kvm1/vm1"));
    }
}
