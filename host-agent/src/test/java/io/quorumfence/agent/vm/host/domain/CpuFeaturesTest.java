package io.quorumfence.agent.vm.host.domain;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.inventory.PrivateLibvirtd;
import io.quorumfence.agent.libvirt.LibvirtClient;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.image.HostResources;
import io.quorumfence.agent.vm.host.port.Hypervisor.Place;
import io.quorumfence.agent.vm.host.xml.CpuFeatures;
import io.quorumfence.agent.vm.host.xml.Processor;
import io.quorumfence.model.recovery.GuestCpu;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.testkit.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The CPU features of a running guest, and whether a host has them. */
@Timeout(120)
class CpuFeaturesTest {
    private static final Set<String> KNOWN = Set.of("avx2", "avx512f", "pku", "vmx-ept");
    private static final Part GUEST =
            new Part(GuestCpu.NEED + "kvm", Part.Use.OPTIONAL, List.of("avx2 avx512f pku vmx-ept xsaves"));

    private static String running(String cpu) {
        return "<domain type='qemu' id='1'><os><type arch='x86_64' machine='pc'>hvm</type></os>" + cpu + "</domain>";
    }

    private static Part part(String cpu) throws IOException {
        return CpuFeatures.part(Xml.parse(running(cpu))).orElseThrow();
    }

    private static String objection(Set<String> host, Set<String> known) {
        return CpuFeatures.view(GUEST, Optional.of(new CpuFeatures(Set.of(), host, known, 0, "").asPlace()))
                .why();
    }

    @Test
    void onlyARunningX86GuestHasFeatures() throws IOException {
        String xml = running("<cpu mode='host-passthrough'/>");
        assertThat(CpuFeatures.part(Xml.parse(xml))).isPresent();
        assertThat(CpuFeatures.part(Xml.parse(xml.replace(" id='1'", "")))).isEmpty();
        assertThat(CpuFeatures.part(Xml.parse(xml.replace("x86_64", "aarch64"))))
                .isEmpty();
    }

    @Test
    void namesWhatTheHostLacks() {
        assertThat(objection(Set.of("avx2", "xsaves"), Set.of()))
                .isEqualTo(GuestCpu.lacking(List.of("avx512f", "pku", "vmx-ept")));
        assertThat(objection(Set.of("avx2", "avx512f", "pku", "vmx-ept", "xsaves", "amx-tile"), Set.of()))
                .isEmpty();
    }

    @Test
    void aFeatureThatTheHostsLibvirtCannotNameDoesNotCount() {
        assertThat(objection(KNOWN, KNOWN)).isEmpty();
    }

    private static final Set<String> NAMES = Set.of("arch-capabilities", "avx2", "rtm", "sse4.1", "svm");

    private static String processor(Path directory, int model, String microcode, String flags) throws IOException {
        String cpuinfo = "processor\t: 0\nvendor_id\t: AuthenticAMD\ncpu family\t: 25\nmodel\t\t: " + model
                + "\nstepping\t: 1\nmicrocode\t: " + microcode + "\nflags\t\t: " + flags + "\n\nprocessor\t: 1\n";
        return Processor.describe(Files.writeString(directory.resolve("cpuinfo"), cpuinfo), NAMES);
    }

    /** Why a host that no longer lists one feature refuses a guest that started under qemu 10.0 with all of them. */
    private static String afterUpgrade(String source, String destination, long qemu, String unlisted) {
        Optional<Place> before = Optional.of(new CpuFeatures(NAMES, NAMES, NAMES, 10_000_000, source).asPlace());
        Part guest = new Part(
                GUEST.need(),
                GUEST.use(),
                CpuFeatures.view(Part.of(GUEST.need(), GUEST.use()), before).ids());
        Set<String> listed = new HashSet<>(NAMES);
        listed.remove(unlisted);
        Part.View view = CpuFeatures.view(
                guest, Optional.of(new CpuFeatures(listed, listed, NAMES, qemu, destination).asPlace()));
        assertThat(guest.flawIn(view).isEmpty()).isEqualTo(view.why().isEmpty());
        return view.why();
    }

    @Test
    void aNewerQemuTakesTheGuestsOfAnIdenticalProcessor(@TempDir Path directory) throws IOException {
        String old = processor(directory, 1, "0xa001", "avx2 rtm sse4_1 svm");
        String patched = processor(directory, 1, "0xa002", "avx2 rtm sse4_1 svm srso_user_kernel_no");

        assertThat(afterUpgrade(old, old, 10_001_000, "arch-capabilities")).isEmpty();
        assertThat(afterUpgrade(old, patched, 10_001_000, "arch-capabilities")).isEmpty();
        assertThat(afterUpgrade(old, patched, 10_001_000, "rtm")).isEmpty();
    }

    @Test
    void aFeatureStillCountsIfSomethingOtherThanANewerQemuMayHaveRemovedIt(@TempDir Path directory) throws IOException {
        String old = processor(directory, 1, "0xa001", "avx2 rtm sse4_1 svm");

        assertThat(afterUpgrade(old, old, 10_000_000, "avx2")).contains("feature avx2");
        assertThat(afterUpgrade(old, old, 10_001_000, "svm")).contains("feature svm");
        assertThat(afterUpgrade("", "", 10_001_000, "avx2")).contains("feature avx2");
        for (String other : List.of(
                processor(directory, 17, "0xa001", "avx2 rtm sse4_1 svm"),
                processor(directory, 1, "0xa000", "avx2 rtm sse4_1 svm"),
                processor(directory, 1, "0xa002", "avx2 rtm svm"),
                "")) {
            assertThat(afterUpgrade(old, other, 10_001_000, "sse4.1")).as(other).contains("feature sse4.1");
        }
    }

    @Test
    void aHostThatCannotTellRefusesTheMigrationButNoRestart() {
        assertThat(objection(Set.of(), KNOWN)).contains("no CPU features");
        for (Part.View view : List.of(
                new HostResources(Runnable::run, () -> {}).view(GUEST),
                CpuFeatures.view(GUEST, Optional.of(Place.UNKNOWN)))) {
            assertThat(view.why()).contains("has not checked");
            assertThat(GUEST.objection(GUEST.flawIn(view).orElseThrow(), false)).isEmpty();
        }
    }

    static boolean hasQemu() {
        return PrivateLibvirtd.isPossible() && Files.exists(Path.of("/usr/bin/qemu-system-x86_64"));
    }

    @Test
    @EnabledIf(value = "hasQemu", disabledReason = "needs root, namespaces, libvirtd and qemu")
    @Extended
    void readsTheFeaturesOfEachCpuModeFromARealDaemon(@TempDir Path directory) throws Exception {
        try (PrivateLibvirtd libvirtd = PrivateLibvirtd.start(directory)) {
            LibvirtClient libvirt = LibvirtClient.connect(libvirtd.uriOf("qemu"));
            Part most = part("<cpu mode='maximum'><feature policy='disable' name='aes'/></cpu>");
            Part named = part("""
                    <cpu mode='custom'><model>Nehalem</model><feature policy='require' name='aes'/>
                    <feature policy='require' name='ht'/><feature policy='require' name='vmx'/>
                    <feature policy='disable' name='popcnt'/></cpu>""");
            CpuFeatures ofMost = CpuFeatures.of(most.need(), libvirt);
            assertThat(ofMost.host()).contains("aes", "fpu", "sse2", "bmi2");
            assertThat(ofMost.known()).containsAll(ofMost.host()).contains("avx512f");
            assertThat(ofMost.guest()).contains("fpu", "popcnt", "bmi2").doesNotContain("aes");
            assertThat(CpuFeatures.of(named.need(), libvirt).guest())
                    .contains("fpu", "sse4.2", "aes")
                    .doesNotContain("popcnt", "bmi2", "ht", "vmx");

            Set<String> needs = Set.of(most.need(), named.need());
            Map<String, Place> places = LibvirtPlaces.locate(libvirt, needs, false, Map.of());
            for (Part part : List.of(most, named)) {
                Optional<Place> here = Optional.ofNullable(places.get(part.need()));
                Part published = new Part(
                        part.need(), part.use(), CpuFeatures.view(part, here).ids());
                assertThat(GuestCpu.Origin.of(published).qemu()).isGreaterThan(6_000_000);
                assertThat(GuestCpu.Origin.of(published).processor()).contains(" sse2", " sse4.1");
                assertThat(published.flawIn(CpuFeatures.view(published, here)))
                        .as("an identical host")
                        .isEmpty();
            }
            libvirt.disconnect();
        }
    }
}
