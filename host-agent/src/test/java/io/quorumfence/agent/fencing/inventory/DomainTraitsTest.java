package io.quorumfence.agent.fencing.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.agent.libvirt.DiskViews;
import io.quorumfence.model.CephRoutes;
import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.VmTraits;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.libvirt.Connect;
import org.libvirt.Domain;
import org.libvirt.LibvirtException;

class DomainTraitsTest {
    @ParameterizedTest
    @MethodSource(DiskViews.ALL)
    void agreesWithTheOtherFeaturesAboutADisk(DiskViews views) {
        VmTraits traits = DomainTraits.of(views.xml(), (pool, volume) -> Optional.of("/" + pool + "/" + volume))
                .orElseThrow();
        assertThat(traits.disks() + (traits.isCached() ? " cached" : "")).isEqualTo(views.fencing());
    }

    @Test
    void namesDisksAndAllThatTheyAreBuiltOnButNoCd() {
        assertThat(traits("""
                        <domain type='kvm' id='3'>
                          <devices>
                            <emulator>/usr/bin/qemu-system-x86_64</emulator>
                            <disk type='file' device='disk'>
                              <driver name='qemu' type='qcow2'/>
                              <source file='/srv/nfs1/a.qcow2' index='1'/>
                              <backingStore type='file' index='2'>
                                <format type='qcow2'/>
                                <source file='/srv/nfs2/template.qcow2'/>
                                <backingStore/>
                              </backingStore>
                              <target dev='vda' bus='virtio'/>
                            </disk>
                            <disk type='block'><source dev='/dev/vg1/b'/><target dev='vdb'/></disk>
                            <disk type='network' device='disk'><source protocol='rbd' name='pool/c'/></disk>
                            <disk type='file' device='cdrom'><source file='/srv/iso/d.iso'/></disk>
                            <interface type='bridge'><source bridge='br0' dev='/not/a/disk'/></interface>
                          </devices>
                        </domain>
                        """))
                .contains(new VmTraits(
                        List.of("/srv/nfs1/a.qcow2", "/srv/nfs2/template.qcow2", "/dev/vg1/b"),
                        DeclaredClass.NONE,
                        true,
                        Optional.empty()));
    }

    @ParameterizedTest
    @CsvSource({
        "<driver cache='none'/>, false",
        "<driver cache='directsync' type='raw'/>, false",
        "<driver cache='writeback'/>, true",
        "<driver cache='writethrough'/>, true",
        "<driver name='qemu'/>, true",
        "'', true"
    })
    void knowsWhoseWritesWaitInTheHost(String driver, boolean cached) {
        String cd = "<disk type='file' device='cdrom'><source file='/srv/iso/d.iso'/></disk>"
                + "<disk type='network'><driver cache='writeback'/><source protocol='rbd' name='p/c'/></disk>";
        String disk = "<disk type='file' device='disk'>" + driver + "<source file='/srv/nfs1/a'/></disk>";
        assertThat(traits("<domain><devices>" + disk + cd + "</devices></domain>")
                        .orElseThrow()
                        .isCached())
                .isEqualTo(cached);
    }

    /** Qemu gives a copy up when its destination fails, and the guest goes on. */
    @Test
    void aCopyThatIsBeingMadeIsNoDiskOfTheVm() {
        assertThat(traits("""
                        <domain><devices>
                          <disk type='file' device='disk'>
                            <source file='/srv/nfs1/a.qcow2'/>
                            <mirror type='file' job='copy' file='/srv/nfs2/a.qcow2'>
                              <format type='qcow2'/>
                              <source file='/srv/nfs2/a.qcow2'><privateData/></source>
                              <backingStore type='file'><source file='/srv/nfs2/template.qcow2'/></backingStore>
                            </mirror>
                            <backingStore type='file'><source file='/srv/nfs1/template.qcow2'/></backingStore>
                          </disk>
                          <disk type='block'><source dev='/dev/vg1/b'/></disk>
                        </devices></domain>
                        """).orElseThrow().disks())
                .containsExactly("/srv/nfs1/a.qcow2", "/srv/nfs1/template.qcow2", "/dev/vg1/b");
    }

    @Test
    void readsTheClassThatTheMetadataAskFor() {
        assertThat(declared("<qf:vm xmlns:qf='urn:quorumfence:vm:1' class='ignore'/>"))
                .isEqualTo(DeclaredClass.IGNORE);
        assertThat(declared("<vm xmlns='urn:quorumfence:vm:1' class='best-effort'/>"))
                .isEqualTo(DeclaredClass.BEST_EFFORT);
        assertThat(declared("<vm xmlns='urn:somebody:else' class='ignore'/>")).isEqualTo(DeclaredClass.NONE);
        assertThat(declared("<vm xmlns='urn:quorumfence:vm:1' class='ignroe'/>"))
                .as("a misspelt class takes no protection away")
                .isEqualTo(DeclaredClass.PROTECTED);
    }

    private static Optional<VmTraits> traits(String xml) {
        return DomainTraits.of(xml, (pool, volume) -> Optional.empty());
    }

    @Test
    void readsTheLongestChainThatLibvirtAllowsAndNoDiskInMetadata() {
        String chain = "<backingStore><source file='/b'/>".repeat(200) + "</backingStore>".repeat(200);
        String disk = "<disk><source file='/a'/>" + chain + "</disk>";
        String xml = "<domain><metadata>" + disk + "</metadata><devices>" + disk + "</devices></domain>";
        assertThat(traits(xml).orElseThrow().disks()).hasSize(201);
    }

    private static DeclaredClass declared(String metadata) {
        return traits("<domain><metadata>" + metadata + "</metadata></domain>")
                .orElseThrow()
                .declared();
    }

    @Test
    void whatCannotBeReadIsNotKnown() {
        assertThat(traits("<domain><devices>")).isEmpty();
        assertThat(traits("<!DOCTYPE d [<!ENTITY x SYSTEM 'file:///etc/hostname'>]><domain>&x;</domain>"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "volume | <source pool='/srv' volume='a'/> | /srv/a | true",
                "volume | <source pool='/dev' volume='a' mode='host'/> | /dev/a | true",
                "volume | <source pool='/dev' volume='a' mode='direct'/> | | false",
                "volume | <source pool='rbd' volume='a'/> | | false",
                "dir | <source dir='/srv/d'/><readonly/> | /srv/d | false",
                "nvme | <source type='pci' namespace='1'/> | | false",
                "vhostuser | <source type='unix' path='/run/blk.sock'/> | | false",
                "vhostvdpa | <source dev='/dev/vhost-vdpa-0'/> | | false"
            })
    void readsEveryOtherTypeOfDisk(String type, String source, @Nullable String path, boolean cached) {
        String xml = "<domain><devices><disk type='" + type + "'>" + source + "</disk></devices></domain>";
        Optional<CephRoutes> ceph = Optional.of(CephRoutes.NONE).filter(any -> source.contains("<readonly/>"));
        assertThat(DomainTraits.of(xml, (pool, volume) -> Optional.of(pool + "/" + volume)))
                .contains(new VmTraits(Stream.ofNullable(path).toList(), DeclaredClass.NONE, cached, ceph));
    }

    @Test
    void asksLibvirtForThePathOfAVolumeUntilItTellsIt() throws LibvirtException {
        LibvirtLink link = new LibvirtLink("test:///default", () -> {});
        link.list();
        Connect operator = new Connect("test:///default");
        Domain domain = operator.domainCreateXML("""
                <domain type='test'><name>pooled</name><memory>8192</memory><os><type>hvm</type></os><devices>
                  <disk type='volume'><source pool='default-pool' volume='a.img'/><target dev='vda'/></disk>
                </devices></domain>
                """, 0);
        try {
            assertThat(disks(link)).doesNotContain("/default-pool/a.img");
            operator.storagePoolLookupByName("default-pool")
                    .storageVolCreateXML("<volume><name>a.img</name><capacity>4096</capacity></volume>", 0);
            Await.until("the path is known", () -> disks(link).contains("/default-pool/a.img"));
        } finally {
            domain.destroy();
            operator.close();
        }
    }

    private static List<String> disks(LibvirtLink link) {
        return link.list().domains().stream()
                .flatMap(seen -> seen.traits().stream())
                .flatMap(traits -> traits.disks().stream())
                .toList();
    }
}
