package io.quorumfence.agent.vm.host.domain;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.libvirt.DiskViews;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.firmware.FirmwareState;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.xml.DeviceXml;
import io.quorumfence.agent.vm.host.xml.DiskXml;
import io.quorumfence.agent.vm.host.xml.DomainXml;
import io.quorumfence.agent.vm.host.xml.HandoverXml;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.VmEntry;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.w3c.dom.Element;

/** What a domain's XML says that the VM is made of. */
class DomainPartsTest {
    private static final String DISK = "<disk type='file' device='disk'><source file='/vm/a'/></disk>";
    private static final String CDROM = "<disk type='file' device='cdrom'><source file='/i.iso'/><readonly/></disk>";

    private static String domain(String devices) {
        return "<domain><uuid>u</uuid><devices>" + devices + "</devices></domain>";
    }

    private static String parts(String xml) throws IOException {
        DomainDefinition domain = DomainDefinition.parse(xml);
        return Stream.of(
                        DiskXml.parts(domain),
                        DeviceXml.parts(domain.xml(), domain.xml()),
                        FirmwareState.places(domain))
                .flatMap(List::stream)
                .map(part -> part.use() + " " + part.need() + (part.ids().isEmpty() ? "" : " " + part.ids()))
                .collect(Collectors.joining("; "));
    }

    /** Each paragraph is devices, then their parts. */
    static Stream<String> devices() {
        return Stream.of("""
                <disk type='file'><source file='/vm/top'/><backingStore type='file'><source file='/vm/mid'/>
                <backingStore type='block'><source dev='/dev/base'/><backingStore/></backingStore></backingStore></disk>
                => DISK path /vm/top; BACKING path /vm/mid; BACKING path /dev/base

                <disk type='volume'><source pool='p' volume='a/b'/><shareable/></disk>
                => SHARED_DISK volume p/a/b; PRESENT pool p

                <disk type='file'><source file='/ro'/><backingStore><source file='/b'/></backingStore><readonly/></disk>
                => PRESENT path /ro; PRESENT path /b

                <disk type='network'><source protocol='rbd' name='p/i'><host name='m1'/><host name='m2'/></source>
                <auth><secret usage='ceph1'/></auth></disk>
                => DISK device rbd:p/i [rbd m1/p/i, rbd m2/p/i]; PRESENT secret for ceph1

                <disk type='network'><source protocol='nbd' name='x'><host name='127.0.0.1'/></source></disk>
                => DISK device nbd:x

                <disk type='network'><source protocol='nbd'><host name='nas' port='10810'/></source></disk>
                => DISK device nbd: [nbd nas:10810/]

                <disk type='nvme'><source type='pci' namespace='1'/></disk>
                => DISK device pci

                <filesystem type='mount'><binary path='/bin/fsd'/><source dir='/share'/><target dir='/'/></filesystem>
                => PRESENT path /bin/fsd; SAME path /share

                <filesystem type='mount'><source dir='/share'/><readonly/></filesystem>
                => PRESENT path /share

                <serial type='file'><source path='/logs/a.log'/></serial><serial type='pty'><source path='/dev/pts/1'/>
                </serial><channel type='unix'><source mode='bind' path='/var/lib/libvirt/qemu/channel/x'/></channel>
                => PRESENT path /logs

                <serial type='dev'><source path='/dev/ttyS0'/></serial><hostdev type='pci'/><interface type='hostdev'/>
                => SAME path /dev/ttyS0; SAME device network passthrough; SAME device pci passthrough

                <memory model='nvdimm'><source><path>/pmem</path></source></memory>
                <future><source path='/new'/></future>
                => SAME path /pmem; SAME path /new

                <interface type='direct'><source dev='eth0'/><filterref filter='clean'/></interface>
                <rng><backend model='random'>/dev/urandom</backend></rng>
                => PRESENT path /dev/urandom; PRESENT interface eth0; PRESENT filter clean

                <tpm><backend type='emulator'><encryption secret='s1'/></backend></tpm>
                => PRESENT secret s1; SAME path /var/lib/libvirt/swtpm/u

                <q:commandline xmlns:q='urn:q'><q:arg value='if=none,file=/hidden.raw,id=x'/></q:commandline>
                => SAME path /hidden.raw
                """.split("\n\n", -1));
    }

    @ParameterizedTest
    @MethodSource("devices")
    void readsThePartsOfDevices(String paragraph) throws IOException {
        String[] halves = paragraph.split("=>", 2);
        assertThat(parts(domain(halves[0])).strip()).isEqualTo(halves[1].strip());
    }

    @ParameterizedTest
    @MethodSource(DiskViews.ALL)
    void agreesWithTheOtherFeaturesAboutADisk(DiskViews views) throws IOException {
        assertThat(parts(views.xml())).isEqualTo(views.recovery());
    }

    @Test
    void needsAMediumOnlyToBootFromIt() throws IOException {
        assertThat(parts(domain(DISK + CDROM))).endsWith("OPTIONAL path /i.iso");
        assertThat(parts(domain(CDROM))).isEqualTo("AS_AT_HOME path /i.iso");
        assertThat(parts(domain(DISK + CDROM.replace("<readonly/>", "<readonly/><boot order='1'/>"))))
                .endsWith("AS_AT_HOME path /i.iso");
    }

    @Test
    void ejectsOnlyRemovableMedia() throws IOException {
        String started = DomainXml.without(domain(DISK + CDROM), Set.of("path /i.iso", "path /vm/a"));
        assertThat(parts(started)).isEqualTo("DISK path /vm/a");
        assertThat(started).contains("cdrom");
    }

    @Test
    void letsTheDestinationOfAMigrationDropAMedium() throws IOException {
        HandoverXml mark = new HandoverXml(
                new Handover.Mark(1, new VmEntry.Location(new HostId("h1"), new UUID(0, 1), 2), 3), true);
        assertThat(DomainXml.forMigration(domain(DISK), false, mark)).doesNotContain("startupPolicy");
        assertThat(DomainXml.forMigration(domain(DISK + CDROM), false, mark))
                .containsOnlyOnce("startupPolicy=\"optional\"");
    }

    @Test
    void seesABlockJobFromItsBeginning() throws IOException {
        String job = "<disk><source file='/a'/><mirror job='active-commit'/><target dev='vda'/></disk>";
        assertThat(DiskXml.blockJob(DomainDefinition.parse(domain(job)))).isEqualTo("a block commit of vda");
        assertThat(DiskXml.blockJob(DomainDefinition.parse(domain(DISK)))).isEmpty();
    }

    @Test
    void needsWhatItIsPinnedTo() throws IOException {
        assertThat(parts("""
                        <domain><memory>4096</memory><vcpu cpuset='0-3'/><cputune><vcpupin cpuset='2,11'/></cputune>
                        <memoryBacking><hugepages><page size='2048'/></hugepages></memoryBacking><devices><graphics>
                        <listen type='address' address='192.0.2.7'/><listen type='address' address='0.0.0.0'/>
                        </graphics></devices></domain>""").replace("AS_AT_HOME ", ""))
                .isEqualTo("path /sys/devices/system/cpu/cpu11; huge pages; huge pages of 2048kB;"
                        + " OPTIONAL huge-memory 4MiB in 2048kB; address 192.0.2.7");
    }

    @Test
    void restartsAHostModelCpuOnTheModelOfItsNewHost() throws IOException {
        String live = "<domain><cpu mode='custom' match='exact'><model>M</model><topology cores='2'/></cpu></domain>";
        assertThat(DomainXml.withStoredCpuMode(live, "<domain><cpu mode='host-model'/></domain>"))
                .isEqualTo("<domain><cpu mode=\"host-model\"><topology cores=\"2\"/></cpu></domain>");
        assertThat(DomainXml.withStoredCpuMode(live, live)).isEqualTo(live);
    }

    @Test
    void asksForTheCpuAsTheGuestHasIt() throws IOException {
        String xml = "<domain type='kvm'><os><type arch='x86_64' machine='q35'/></os><cpu mode='%s'>%s</cpu></domain>";
        Element running = Xml.parse(xml.formatted("custom", "<model>M</model><feature policy='require' name='f'/>"));
        assertThat(DeviceXml.parts(Xml.parse(xml.formatted("custom", "<model>M</model>")), running))
                .extracting(Part::need)
                .singleElement()
                .asString()
                .contains("kvm\tx86_64\tq35", "<model>M</model>", "name='f'");
        assertThat(DeviceXml.parts(Xml.parse(xml.formatted("host-model", "")), running))
                .extracting(Part::need)
                .containsExactly("cpu kvm\tx86_64\tq35\t\t");
    }

    @Test
    void needsOnlyTheFirstCdOfABootListWithoutAHardDisk() throws IOException {
        String xml = "<domain><os><boot dev='cdrom'/></os><devices>" + DISK + CDROM + CDROM + "</devices></domain>";
        assertThat(DiskXml.parts(DomainDefinition.parse(xml)))
                .extracting(Part::use)
                .endsWith(Part.Use.AS_AT_HOME, Part.Use.OPTIONAL);
        assertThat(DiskXml.parts(DomainDefinition.parse(xml.replace("</os>", "<boot dev='hd'/></os>"))))
                .extracting(Part::use)
                .endsWith(Part.Use.OPTIONAL, Part.Use.OPTIONAL);
    }

    @Test
    void leavesOutAUsbDriveWithItsMedium() throws IOException {
        String usb = CDROM.replace("<readonly/>", "<readonly/><target bus='usb'/>");
        assertThat(DomainXml.without(domain(DISK + usb), Set.of("path /i.iso"))).doesNotContain("cdrom");
    }

    @Test
    void updatesSwitchedAndDetachedDisksAndKeepsPendingOnes() throws IOException {
        String stored = domain(disk("vda", "/base") + disk("vdb", "/detached") + disk("vdc", "/next") + CDROM);
        String live = domain(disk("vda", "/top") + disk("vdc", "/old"));
        assertThat(parts(DefinitionUpdates.withDisksOf(stored, live, List.of("path /next"))))
                .isEqualTo(parts(domain(disk("vda", "/top") + disk("vdc", "/next") + CDROM)));
    }

    private static String disk(String target, String file) {
        return "<disk type='file'><source file='" + file + "'/><target dev='" + target + "'/></disk>";
    }
}
