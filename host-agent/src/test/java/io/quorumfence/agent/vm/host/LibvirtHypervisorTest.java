package io.quorumfence.agent.vm.host;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.agent.disk.IdentitiesTest;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.HostAction;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import io.quorumfence.agent.vm.host.port.LocalFirmware;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.agent.vm.host.xml.DomainXml;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.libvirt.Connect;
import org.libvirt.Domain;

/** Against libvirt's own parser and formatter, through its test driver. */
class LibvirtHypervisorTest {
    private static final VmId VM = VmId.of("5f000000-0000-4000-8000-0000000000aa");
    private static final String XML = """
            <domain type='test'><name>recovered</name><uuid>5f000000-0000-4000-8000-0000000000aa</uuid>
              <metadata><qf:arrival xmlns:qf="urn:quorumfence:hook:1" reservation="17"/>
                <r:policy xmlns:r="urn:quorumfence:recovery:1" restart="No" hosts="h1, h2" priority="high"/></metadata>
              <memory>2097152</memory><os><type>hvm</type></os>
              <devices>
                <disk type='file'><source file='/pool/a b.qcow2'/><target dev='vda'/>
                  <backingStore type='block'><format type='raw'/><source dev='/dev/base'/></backingStore></disk>
                <interface type='network'><source network='default'/></interface>
                <interface type='bridge'><source bridge='br7'/></interface>
                <graphics type='vnc' passwd='planted'/>
              </devices>
            </domain>""";

    @Test
    void startsAndDescribesADomainAndPinsItOnceItHasAutostart() throws Exception {
        Hypervisor hypervisor = new LibvirtHypervisor(
                new HostVms("test:///default"), () -> false, () -> {}, Path.of("unused"), List.of());
        Connect owner = new Connect("test:///default");
        String xml = XML.replace("/pool/", "/proc/");
        try (Hypervisor.Session session = hypervisor.connect()) {
            long id = session.start(new Hypervisor.Launch(
                    VM,
                    new Definition(xml, xml, false),
                    "",
                    false,
                    LocalFirmware.NONE,
                    Set.of(),
                    false,
                    Hypervisor.LastEnd.STOP));
            assertThat(hypervisor.list()).containsEntry(VM, new Hypervisor.Active(id, true));
            Hypervisor.Description found = hypervisor.describe(VM).orElseThrow();
            assertThat(List.of(found.definition().live(), found.definition().persistent()))
                    .allSatisfy(text -> assertThat(text).contains("planted").doesNotContain("arrival"));
            assertThat(found.profile())
                    .isEqualTo(new VmProfile(
                            "recovered",
                            2_048,
                            List.of("interface br7", "network default", "path /dev/base", "path /proc/a b.qcow2"),
                            new VmPolicy(false, null, List.of(new HostId("h1"), new HostId("h2")), null, null),
                            false,
                            "",
                            false,
                            List.of("metadata attribute priority is ignored: it must be a whole number")));
            assertThat(hypervisor.resources()).contains("network default");
            owner.domainLookupByName("recovered").setAutostart(true);
            hypervisor.invalidate(VM);
            assertThat(hypervisor.describe(VM).orElseThrow().profile().startsAtBoot())
                    .isTrue();
        } finally {
            owner.domainLookupByName("recovered").undefine();
            owner.domainLookupByName("recovered").destroy();
            owner.close();
        }
    }

    @Test
    void backsUpADefinitionThatItReplacesAndKeepsOneThatWasJustEdited(@TempDir Path backups) throws Exception {
        Hypervisor hypervisor =
                new LibvirtHypervisor(new HostVms("test:///default"), () -> true, () -> {}, backups, List.of());
        Connect owner = new Connect("test:///default");
        Definition next = new Definition(XML, XML, false);
        try (Hypervisor.Session session = hypervisor.connect()) {
            owner.domainDefineXML(XML.replace("a b.qcow2", "old.qcow2"));
            hypervisor.list();
            String digest = requireNonNull(hypervisor.stored().get(VM)).digest();
            assertThatThrownBy(() -> session.start(new Hypervisor.Launch(
                            VM,
                            next,
                            "older",
                            false,
                            LocalFirmware.NONE,
                            Set.of(),
                            false,
                            Hypervisor.LastEnd.FAILURE_ELSEWHERE)))
                    .isInstanceOf(Hypervisor.NotReady.class);
            session.apply(new HostAction.RemoveDefinition(VM, "recovered", "older", ""));
            assertThat(owner.domainLookupByName("recovered").getXMLDesc(0)).contains("old.qcow2");

            session.start(new Hypervisor.Launch(
                    VM,
                    next,
                    digest,
                    false,
                    LocalFirmware.NONE,
                    Set.of(),
                    false,
                    Hypervisor.LastEnd.FAILURE_ELSEWHERE));
            hypervisor.list();
            assertThat(requireNonNull(hypervisor.stored().get(VM)).disks()).containsExactly("path /pool/a b.qcow2");
            try (Stream<Path> kept = Files.list(backups)) {
                assertThat(kept.findFirst().orElseThrow().resolve("definition.xml"))
                        .content()
                        .contains("old.qcow2");
            }
        } finally {
            owner.domainLookupByName("recovered").undefine();
            owner.domainLookupByName("recovered").destroy();
            owner.close();
        }
    }

    @Test
    void resumesAVmFromItsSavedImage(@TempDir Path backups) throws Exception {
        Hypervisor hypervisor =
                new LibvirtHypervisor(new HostVms("test:///default"), () -> true, () -> {}, backups, List.of());
        Connect owner = new Connect("test:///default");
        Domain domain = owner.domainDefineXML(XML);
        try (Hypervisor.Session session = hypervisor.connect()) {
            domain.create();
            domain.managedSave();
            hypervisor.list();
            String digest = requireNonNull(hypervisor.stored().get(VM)).digest();
            Definition other = new Definition("<not-used/>", XML, false);
            assertThat(session.start(new Hypervisor.Launch(
                            VM,
                            other,
                            digest,
                            true,
                            LocalFirmware.NONE,
                            Set.of(),
                            true,
                            Hypervisor.LastEnd.FAILURE_HERE)))
                    .isEqualTo(owner.domainLookupByName("recovered").getID());
            assertThat(domain.hasManagedSaveImage()).isZero();
        } finally {
            domain.destroy();
            domain.undefine();
            owner.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"nfs4 n:/ rw, false", "nfs n:/ rw, true", "nfs n:/ nolock, false", "xfs d rw, false"})
    void warnsOfLocksThatOutliveAHost(String mount, boolean warned) throws IOException {
        DomainDefinition domain = DomainDefinition.parse(XML);
        VmProfile profile = DomainXml.profile(domain, "", DiskXml.parts(domain), IdentitiesTest.mounts("/", mount));
        assertThat(profile.warnings().toString().contains("NFSv3")).isEqualTo(warned);
    }
}
