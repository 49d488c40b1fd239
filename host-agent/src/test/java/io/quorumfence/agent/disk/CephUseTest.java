package io.quorumfence.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.model.CephRoutes;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CephUseTest {
    private static final String RBD = "<disk type='network'><source protocol='rbd' name='rbd/a'>"
            + "<host name='10.0.0.1' port='6789'/></source></disk>";
    private static final CephRoutes CLUSTER =
            new CephRoutes(Set.of(CephRoutes.monitor("10.0.0.1", "6789"), CephRoutes.config("/etc/ceph/ceph.conf")));

    private static boolean isCovered(String top, String devices) throws IOException {
        DomainDefinition domain = DomainDefinition.parse(
                "<domain><uuid>u</uuid>" + top + "<devices>" + RBD + devices + "</devices></domain>");
        return CephUse.of(domain, path -> path.contains("shared"))
                .filter(CLUSTER::includes)
                .isPresent();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "<disk type='file' device='cdrom'><source file='/nfs/a.iso'/><readonly/></disk>",
                "<disk type='network'><source protocol='rbd' name='rbd/b'/></disk>",
                "<disk type='network'><source protocol='rbd' name='rbd/b'/>"
                        + "<backingStore type='file'><source file='/b'/>" + "</backingStore></disk>",
                "<filesystem><source dir='/nfs'/><readonly/></filesystem>",
                "<tpm><backend type='emulator'/></tpm>"
            })
    void theBlocklistStopsAllWrites(String device) throws IOException {
        assertThat(isCovered("<os><nvram>/var/lib/libvirt/qemu/nvram/a.fd</nvram></os>", device))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<disk type='file'><source file='/nfs/b'/></disk>",
                "<disk type='block'><source dev='/dev/rbd0'/></disk>",
                "<disk type='network'><source protocol='iscsi' name='b'/></disk>",
                "<disk type='network'><source protocol='rbd' name='rbd/b'>"
                        + "<host name='10.9.0.1' port='6789'/></source></disk>",
                "<disk type='network'><source protocol='rbd' name='rbd/b'>"
                        + "<host name='10.0.0.1' port='7000'/></source></disk>",
                "<disk type='network'><source protocol='rbd' name='rbd/b'>"
                        + "<config file='/etc/ceph/b.conf'/></source></disk>",
                "<disk type='network'><source protocol='rbd' name='rbd/b'/><mirror job='copy'/></disk>",
                "<filesystem><source dir='/nfs'/></filesystem>",
                "<hostdev type='pci'/>",
                "<memory model='nvdimm'><source><path>/nfs/pmem</path></source></memory>",
                "<tpm><backend type='emulator'><source path='/var/lib/libvirt/shared/tpm'/></backend></tpm>",
                "<tpm><backend type='external'/></tpm>"
            })
    void aDeviceEscapes(String device) throws IOException {
        assertThat(isCovered("", device)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-qmp unix:DIR/ID.sock,server,nowait | '' | true",
                "-qmp unix:DIR/ID.sock,server,nowait -drive file=/nfs/a | '' | false",
                "-drive file=/nfs/a -qmp unix:DIR/ID.sock,server,nowait | '' | false",
                "-qmp unix:DIR/ID.sock,server,nowait | <q:env name='CEPH_CONF' value='/b'/> | false",
                "-qmp unix:DIR/ID.sock,server,nowait,logfile=/nfs/a | '' | false",
                "-qmp unix:/tmp/ID.sock,server,nowait | '' | false",
                "-drive unix:DIR/ID.sock,server,nowait | '' | false"
            })
    void onlyZStacksOwnMonitorIsHarmless(String arguments, String more, boolean expected) throws IOException {
        String elements = arguments
                .replace("DIR", "/var/lib/libvirt/qemu/zstack")
                .replace("ID", "6b1f6b0e6f0e4c569f0e1d0a5b7a1c11")
                .replaceAll("\\S+", "<q:arg value='$0'/>");
        String line = "<q:commandline xmlns:q='http://libvirt.org/schemas/domain/qemu/1.0'>" + elements + more;
        assertThat(isCovered(line + "</q:commandline>", "")).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<os><nvram>/var/lib/libvirt/shared/a.fd</nvram></os>",
                "<os><nvram type='network'><source protocol='iscsi' name='a'/></nvram></os>",
                "<os><loader readonly='no'>/a.fd</loader></os>",
                "<commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'><arg value='-drive'/></commandline>"
            })
    void firmwareStateOrAnArgumentEscapes(String element) throws IOException {
        assertThat(isCovered(element, "")).isFalse();
    }
}
