package io.quorumfence.agent.vm.host.xml;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Balloon;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmProfile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.libvirt.Domain;

/** The memory that a VM of 1 GiB takes on a new host, from definitions as libvirt's own formatter prints them. */
class BalloonXmlTest {
    private static final String PCI = "<source><address type='pci' bus='6' slot='0' function='0'/></source>";

    private static String printed(long currentMiB, String model, String settings, String device) throws IOException {
        String xml = """
                <domain type='test'><name>balloon</name><memory unit='GiB'>1</memory>
                <currentMemory unit='MiB'>%d</currentMemory><os><type>hvm</type></os>
                %s
                <devices><memballoon model='%s'/>%s</devices></domain>
                """.formatted(currentMiB, settings, model, device);
        return Libvirt.once(
                "test:///default",
                client -> Libvirt.using(client.domainDefineXML(xml), Domain::free, domain -> {
                    String text = domain.getXMLDesc(0);
                    domain.undefine();
                    return text;
                }));
    }

    private static VmEntry entry(String running, String stored, Optional<Long> usedMiB) throws IOException {
        List<Part> parts =
                BalloonXml.of(DomainDefinition.parse(running), stored).map(balloon -> balloon.part(usedMiB)).stream()
                        .toList();
        HostId host = new HostId("h1");
        VmProfile profile = VmProfile.plain("balloon", 1_024);
        return VmEntry.first(new VmId(new UUID(0, 1)), new VmEntry.Location(host, new UUID(0, 1), 1), profile)
                .described(profile, new Machine(host, "", parts, false, false, null, false, List.of()));
    }

    @ParameterizedTest
    @CsvSource({
        "256, 256, virtio, '', ''",
        "256, 256, virtio, '', <hostdev type='usb'><source><address bus='1' device='2'/></source></hostdev>",
        "1024, 1024, none, '', ''",
        "1024, 1024, virtio, <memoryBacking><locked/></memoryBacking>, ''",
        "1024, 1024, virtio, <memoryBacking><hugepages/></memoryBacking>, ''",
        "1024, 1024, virtio, <memoryBacking><allocation mode='immediate'/></memoryBacking>, ''",
        "1024, 1024, virtio, '', <hostdev type='pci'>" + PCI + "</hostdev>",
        "1024, 1024, virtio, '', <interface type='hostdev'>" + PCI + "</interface>",
        "1024, 256, virtio, <features><hyperv><relaxed state='on'/></hyperv></features>, ''",
        "1024, 256, virtio, <clock offset='localtime'/>, ''",
        "1024, 256, virtio, <metadata><l:libosinfo xmlns:l='http://libosinfo.org/xmlns/libvirt/domain/1.0'>"
                + "<l:os id='http://microsoft.com/win/11'/></l:libosinfo></metadata>, ''"
    })
    void onlyABalloonThatFreesMemoryCounts(
            long atBootMiB, long migratingMiB, String model, String settings, String device) throws IOException {
        VmEntry entry = entry(printed(256, model, settings, device), "", Optional.empty());
        assertThat(Balloon.sizeMiB(entry, true)).isEqualTo(atBootMiB);
        assertThat(Balloon.sizeMiB(entry, false)).isEqualTo(migratingMiB);
    }

    @ParameterizedTest
    @CsvSource({
        "1024, 256, 60, 256",
        "1024, 256, 700, 704",
        "1024, 256, 1100, 1024",
        "1024, 256, , 1024",
        "1024, 1024, 60, 1024",
        "512, 256, 60, 512"
    })
    void aGuestThatIgnoresItsBalloonCountsWithWhatItHasUsed(
            long runningMiB, long storedMiB, @Nullable Long usedMiB, long countedMiB) throws IOException {
        VmEntry entry = entry(
                printed(runningMiB, "virtio", "", ""),
                printed(storedMiB, "virtio", "", ""),
                Optional.ofNullable(usedMiB));
        assertThat(Balloon.sizeMiB(entry, true)).isEqualTo(countedMiB);
    }
}
