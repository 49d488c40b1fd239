package io.quorumfence.agent.vm.core;

import static io.quorumfence.agent.vm.core.CoreHost.H1;
import static io.quorumfence.agent.vm.core.CoreHost.H2;
import static io.quorumfence.agent.vm.core.CoreHost.VM;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.Hypervisor.Active;
import io.quorumfence.model.recovery.GuestCpu;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmProfile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The catalog has the CPU features that a guest may use. h1 has the older CPU. */
class GuestCpuTrackingTest {
    private static final Part CPU = Part.of(GuestCpu.NEED + "kvm", Part.Use.OPTIONAL);
    private static final String OLD = "avx2";
    private static final String NEW = "avx2 avx512f";

    private final CoreHost first = new CoreHost(H1);
    private final CoreHost second = new CoreHost(H2);

    /** Returns the published features after a scan in which libvirt gives these for the host. */
    private static List<String> scan(CoreHost host, Active run, String... features) {
        Hypervisor.Description found =
                new Hypervisor.Description(host.definition, VmProfile.plain("v1", 128), List.of(CPU), "", "");
        Scan.Described described =
                new Scan.Described(found, Map.of(CPU.need(), Part.View.present(List.of(features))), List.of());
        host.nowNs++;
        host.core.scanned(
                new Scan(host.nowNs, host.cell(), Map.of(VM, run), Map.of(), Map.of(VM, described), Map.of()),
                host.nowNs);
        return requireNonNull(host.entry().machine()).parts().get(0).ids();
    }

    @BeforeEach
    void publishesTheFeaturesOnceLibvirtHasTold() {
        assertThat(scan(first, new Active(1, true))).isEmpty();
        assertThat(scan(first, new Active(1, true), OLD)).containsExactly(OLD);
        second.follow(first);
    }

    @Test
    void aMigratedGuestKeepsThemUntilItIsStartedAgain() {
        assertThat(scan(second, new Active(5, true, true, Optional.empty()), NEW))
                .containsExactly(OLD);
        assertThat(scan(second, new Active(5, true, false, Optional.empty()), NEW))
                .as("after a pause, libvirt no longer says that it migrated")
                .containsExactly(OLD);
        assertThat(scan(second, new Active(6, true, false, Optional.empty()), NEW))
                .containsExactly(NEW);
    }

    @Test
    void aGuestOfAnOlderAgentGetsItsHostsProcessorAndKeepsItsQemuThroughUpgrades() {
        assertThat(scan(first, new Active(1, true), OLD, "700", "one")).containsExactly(OLD, "700", "one");
        assertThat(scan(first, new Active(1, true), NEW, "900", "one")).containsExactly(OLD, "700", "one");
        second.follow(first);
        assertThat(scan(second, new Active(5, true, true, Optional.empty()), NEW, "900", "one"))
                .containsExactly(OLD, "700", "one");
    }

    @Test
    void aGuestWithoutAModelAlsoNeedsTheFeaturesOfEachProcessorThatItHasRunOn() {
        scan(first, new Active(1, true), OLD, "700", "one");
        second.follow(first);
        scan(second, new Active(5, true, true, Optional.empty()));

        assertThat(scan(second, new Active(5, true), "avx512f sha-ni", "900", "two"))
                .containsExactly("avx2 avx512f sha-ni", "700", "two");
    }

    @Test
    void aGuestThatAnOlderAgentHasTakenInGetsItsHostsFeatures() {
        scan(first, new Active(1, true), OLD, "700", "two");

        assertThat(scan(first, new Active(1, true), NEW, "700", "two")).containsExactly(NEW, "700", "two");
    }

    @Test
    void anUpgradeOfQemuAndMicrocodeAddsNoFeature() {
        scan(first, new Active(1, true), OLD, "700", "one 0x1");

        assertThat(scan(first, new Active(1, true), NEW, "900", "one 0x2")).containsExactly(OLD, "700", "one 0x2");
    }

    @Test
    void aGuestOfAnOlderAgentCountsAsStartedBeforeAnUpgradeThatChangedTheList() {
        assertThat(scan(first, new Active(1, true), NEW, "900", "one")).containsExactly(OLD, "899", "one");
    }

    @Test
    void aRestartedGuestHasThoseOfItsNewHost() {
        first.crash();
        second.follow(first);
        second.operations.start(second.order());
        Part.View lacking = Part.View.present(List.of(OLD)).flawed(Part.Flaw.MISSING, "lacks some");
        assertThat(second.operations.check(Map.of(CPU.need(), lacking))).isTrue();
        second.redeemed();
        second.started();
        assertThat(scan(second, new Active(2, true), NEW)).containsExactly(NEW);
        assertThat(scan(second, new Active(2, true)))
                .as("while libvirt does not answer")
                .containsExactly(NEW);
    }
}
