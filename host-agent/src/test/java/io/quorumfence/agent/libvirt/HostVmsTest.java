package io.quorumfence.agent.libvirt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.fencing.inventory.PrivateLibvirtd;
import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.agent.vm.host.LibvirtHypervisor;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Against libvirt's test driver, which has no event for a change of the live vCPUs, and no files. */
@Timeout(60)
class HostVmsTest {

    private static final String DAEMON = "io.quorumfence.agent.fencing.inventory.PrivateLibvirtd#isPossible";
    private static final String XML = "<domain type='test'><name>v%d</name><memory>8192</memory>"
            + "<vcpu current='1'>2</vcpu><os><type>hvm</type></os></domain>";

    @TempDir
    Path dir;

    @Test
    @EnabledIf(value = DAEMON, disabledReason = "needs root, namespaces and libvirtd")
    void readsOnlyWhatHasChangedAndOneMoreDomainEachSecond() throws IOException {
        try (PrivateLibvirtd libvirtd = PrivateLibvirtd.start(dir);
                HostVms vms = new HostVms(libvirtd.testUri())) {
            Libvirt owner = new Libvirt(libvirtd.testUri());
            for (int i = 0; i < 90; i++) {
                String xml = XML.formatted(i);
                owner.call(client -> client.domainCreateXML(xml, 0).free());
            }
            vms.look();
            vms.look();
            owner.call(client -> {
                client.domainLookupByName("v7").suspend();
                return client;
            });

            HostVms.Snapshot next = vms.look();

            assertThat(next.vms()).hasSize(91);
            assertThat(next.vms().values().stream().filter(vm -> vm.readNs() == next.begunNs()))
                    .hasSizeBetween(1, 4)
                    .anyMatch(vm -> vm.name().equals("v7") && vm.status().state() == DomainStatus.State.PAUSED);
            owner.disconnect();
        }
    }

    @Test
    @EnabledIf(value = DAEMON, disabledReason = "needs root, namespaces and libvirtd")
    void findsAChangeWithoutAnEventAndTellsOfIt() throws IOException {
        try (PrivateLibvirtd libvirtd = PrivateLibvirtd.start(dir);
                HostVms vms = new HostVms(libvirtd.testUri())) {
            AtomicInteger news = new AtomicInteger();
            vms.listen(client -> {}, news::incrementAndGet);
            vms.look();
            vms.look();
            news.set(0);
            Libvirt.once(libvirtd.testUri(), client -> {
                client.domainLookupByName("test").setVcpus(1);
                return client;
            });

            Await.until("the slow pass finds it", () -> xml(vms).contains("current='1'"));

            assertThat(news).hasPositiveValue();
        }
    }

    @Test
    @EnabledIf(value = DAEMON, disabledReason = "needs root, namespaces and libvirtd")
    void recoveryLearnsOfARestartWhoseErrorAnotherUserMet() throws IOException {
        HostVms vms;
        Hypervisor recovery;
        try (PrivateLibvirtd first = PrivateLibvirtd.start(dir)) {
            vms = new HostVms(first.testUri());
            recovery = new LibvirtHypervisor(vms, () -> true, () -> {}, dir, List.of());
            recovery.list();
        }
        try (PrivateLibvirtd second = PrivateLibvirtd.start(dir);
                vms) {
            assertThatThrownBy(vms::look).as(second.testUri()).isInstanceOf(IOException.class);

            assertThatThrownBy(recovery::list).hasMessage("libvirt has restarted");
            assertThat(recovery.list()).hasSize(1);
            assertThat(recovery.stored()).hasSize(1);
        }
    }

    private static String xml(HostVms vms) {
        try {
            return vms.look().vms().values().iterator().next().xml();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
