package io.quorumfence.agent.vm.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.fencing.inventory.PrivateLibvirtd;
import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.LibvirtClient;
import io.quorumfence.agent.vm.host.domain.DriverListing;
import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.Hypervisor.Place;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.libvirt.Domain;
import org.libvirt.Secret;

/** An error of libvirt is never an empty answer, and costs nothing that does not depend on it. */
@Timeout(60)
class LibvirtErrorsTest {
    private static final String DAEMON = "io.quorumfence.agent.fencing.inventory.PrivateLibvirtd#isPossible";
    private static final String BUILT_IN = "test:///default";

    @TempDir
    Path dir;

    @Test
    void reconnectsAfterAnErrorButNotAfterAnUnsupportedCall() throws IOException {
        List<LibvirtClient> opened = new ArrayList<>();
        Libvirt libvirt = new Libvirt(BUILT_IN, opened::add);
        assertThatThrownBy(() -> libvirt.call(LibvirtClient::listSecrets)).hasMessageContaining("not supported");
        assertThatThrownBy(() -> libvirt.call(client -> client.networkCreateXML("<")))
                .isInstanceOf(IOException.class);
        assertThat(opened).hasSize(1);
        assertThat(libvirt.call(LibvirtClient::listNetworks)).contains("default");
        assertThat(opened).hasSize(2);
        libvirt.disconnect();
    }

    @Test
    @EnabledIf(value = DAEMON, disabledReason = "needs root, namespaces and libvirtd")
    void listsResourcesAcrossARestartAndCallsThemUnknownWithoutADaemon() throws IOException {
        Hypervisor hypervisor;
        try (PrivateLibvirtd first = PrivateLibvirtd.start(dir)) {
            hypervisor = new LibvirtHypervisor(
                    new HostVms(first.testUri()), () -> false, () -> {}, Path.of("unused"), List.of());
            Await.until("all drivers answer", () -> hypervisor.resources().equals(Set.of("network default")));
        }
        Set<String> needs = Set.of("volume none/a", "filter f");
        try (PrivateLibvirtd second = PrivateLibvirtd.start(dir);
                Hypervisor.Session session = hypervisor.connect()) {
            assertThat(hypervisor.resources()).contains("network default");
            assertThat(session.locate(needs, false)).isEmpty();
            assertThat(session.locate(Set.of("pool default-pool", "pool none"), false))
                    .containsOnlyKeys("pool default-pool");
            stop(second);
            assertThat(session.locate(needs, false).values()).containsExactly(Place.UNKNOWN, Place.UNKNOWN);
        }
        Await.until(
                "nothing is known", () -> hypervisor.resources().equals(Set.of("unknown network", "unknown secret")));
    }

    private static void stop(PrivateLibvirtd libvirtd) throws IOException {
        libvirtd.close();
    }

    @Test
    @EnabledIf(value = DAEMON, disabledReason = "needs root, namespaces and libvirtd")
    void aHungDriverHoldsNoCallerAndItsLastAnswerExpires() throws Exception {
        try (PrivateLibvirtd libvirtd = PrivateLibvirtd.start(dir)) {
            DriverListing networks =
                    new DriverListing(libvirtd.testUri(), "network ", client -> List.of(client.listNetworks()));
            Await.until("it answers", () -> networks.needs(0).anyMatch("network default"::equals));
            libvirtd.signal("STOP");
            assertThat(networks.needs(0)).containsExactly("network default");
            long laterNs = TimeUnit.SECONDS.toNanos(11);
            assertThat(networks.needs(laterNs)).containsExactly("unknown network");
            libvirtd.signal("CONT");
            Await.until("it answers again", () -> networks.needs(laterNs).anyMatch("network default"::equals));
        }
    }

    @Test
    @EnabledIf(value = DAEMON, disabledReason = "needs root, namespaces and libvirtd")
    void readsSecretsFromTheRealDriver() throws Exception {
        try (PrivateLibvirtd libvirtd = PrivateLibvirtd.start(dir)) {
            LibvirtClient client = LibvirtClient.connect(libvirtd.uriOf("secret"));
            Secret secret = client.secretDefineXML(
                    "<secret ephemeral='yes'><usage type='ceph'><name>c</name></usage></secret>");
            assertThat(client.secretsWithValue()).isEmpty();
            secret.setValue(new byte[] {1, 0, 2});
            assertThat(client.secretsWithValue()).containsExactly(secret.getUUIDString());
            assertThat(client.cephSecret("c").orElseThrow()).containsExactly(1, 0, 2);
            assertThat(client.cephSecret(secret.getUUIDString())).isPresent();
            assertThat(client.cephSecret("other")).isEmpty();
            secret.free();
            client.disconnect();
        }
    }

    @Test
    @EnabledIf(value = DAEMON, disabledReason = "needs root, namespaces and libvirtd")
    void aConnectionWithListenersIsClosedAfterAnError() throws Exception {
        try (PrivateLibvirtd libvirtd = PrivateLibvirtd.start(dir)) {
            Libvirt libvirt = new Libvirt(libvirtd.testUri(), client -> {
                client.onEnd(() -> {});
                client.onLifecycle((domain, event, detail) -> {});
            });
            Path open = Path.of(
                    "/proc", Files.readString(dir.resolve("libvirtd.pid")).strip(), "fd");
            for (int errors = 0; errors < 100; errors++) {
                assertThatThrownBy(() -> libvirt.call(client -> client.networkCreateXML("<")))
                        .isInstanceOf(IOException.class);
            }
            assertThat(open.toFile().list()).hasSizeLessThan(100);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "secret s, PRESENT, ''",
        "network n, PRESENT, has not checked network n yet",
        "volume p/v, DISK, gets no answer from the storage of volume p/v",
        "volume p/v, OPTIONAL, ''",
        "pool p, OPTIONAL, ''"
    })
    void aFailedDriverKeepsOffOnlyVmsThatNeedIt(String need, Part.Use use, String objection) throws IOException {
        HostResources resources = new HostResources(Runnable::run, () -> {});
        resources.located(Set.of("volume p/v", "pool p"), Map.of("volume p/v", Place.UNKNOWN, "pool p", Place.UNKNOWN));
        resources.probe(Set.of(), Set.of("unknown network", "secret s"), Map.of(), false, true);
        Part part = Part.of(need, use);
        assertThat(resources
                        .view(part)
                        .flaw()
                        .flatMap(flaw -> part.objection(flaw, false))
                        .orElse(""))
                .isEqualTo(objection);
    }

    @Test
    void learnsFromTheEventWhyATransientVmEnded() throws Exception {
        Hypervisor hypervisor =
                new LibvirtHypervisor(new HostVms(BUILT_IN), () -> false, () -> {}, Path.of("unused"), List.of());
        hypervisor.list();
        System.gc();
        // The test driver cannot migrate.
        for (Hypervisor.End end : EnumSet.complementOf(EnumSet.of(Hypervisor.End.MIGRATED))) {
            VmId vm = Libvirt.once(BUILT_IN, client -> {
                Domain domain = client.domainCreateXML(
                        "<domain type='test'><name>brief</name><memory>8192</memory><os><type>hvm</type></os></domain>",
                        0);
                switch (end) {
                    case STOPPED -> domain.shutdown();
                    case DESTROYED -> domain.destroy();
                    case SAVED -> domain.save(dir.resolve("saved").toString());
                    default -> domain.coreDump(dir.resolve("core").toString(), 1);
                }
                return VmId.of(domain.getUUIDString());
            });
            Await.until("it is " + end, () -> hypervisor.endOf(vm, "brief").equals(Optional.of(end)));
        }
    }
}
