package io.quorumfence.agent.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RemoteStorage;
import io.quorumfence.config.StorageCare;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.StorageId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** On files laid out like the kernel's. */
class StorageEndpointsTest {
    private static final StorageId ID = new StorageId("s1");

    @TempDir
    Path root;

    private Path file(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text + "\n");
    }

    private void link(String name, String target) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.createSymbolicLink(root.resolve(name), Files.createDirectories(root.resolve(target)));
    }

    private String hosts(StorageSpec storage) {
        return new StorageEndpoints(root)
                .of(storage).stream().map(Endpoint::host).collect(Collectors.joining(" "));
    }

    private List<Endpoint> device(String path) {
        return new StorageEndpoints(root).of(new StorageSpec(ID, path, Optional.empty()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nas:/x | nfs4 rw,clientaddr=192.0.2.1,addr=192.0.2.9 | 192.0.2.9",
                "nas:/x | nfs4 rw,max_connect=2,addr=192.0.2.9 | ''",
                "//nas/x | cifs rw,addr=2001:db8::9 | 2001:db8::9",
                "//nas/x | cifs rw,addr=192.0.2.9,multichannel | ''",
                "192.0.2.8:6789,[2001:db8::9]:6789:/x | ceph rw | 192.0.2.8 2001:db8::9",
                "me@f.fs=/ | ceph rw,mon_addr=192.0.2.8:6789/192.0.2.9:6789 | 192.0.2.8 192.0.2.9",
                "g1:/vol | fuse.glusterfs rw | g1",
                "ceph-fuse | fuse.ceph-fuse rw | ''",
                "/dev/sdb | gfs2 rw | ''"
            })
    void findsTheServersOfAMount(String source, String rest, String expected) throws IOException {
        file(
                "proc/self/mountinfo",
                "2 1 0:2 / /q\\0401 rw - autofs systemd-1 rw\n3 2 0:3 / /q\\0401 rw - "
                        + rest.replace(" ", " " + source + " "));
        assertThat(hosts(new StorageSpec(ID, "/q 1/cell", Optional.of("/q 1")))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "mon_host = [v2:192.0.2.8:3300/0,v1:192.0.2.8:6789/0] [v2:192.0.2.9:3300/0] | 192.0.2.8 192.0.2.9",
                "mon host=\"a.example, b:6789\" # c | a.example b",
                "mon-host = [v2:[2001:db8::8]:3300] 2001:db8::9 | 2001:db8::8 2001:db8::9",
                "; mon_host = a | ''"
            })
    void findsCephsMonitors(String line, String expected) throws IOException {
        String conf = file("ceph.conf", "[global]\r\n\t" + line + "\r").toString();
        var rados = new RemoteStorage.Rados(conf, "u", Optional.empty(), "p", "o", Duration.ZERO);
        assertThat(hosts(new StorageSpec(ID, rados, StorageCare.PLAIN))).isEqualTo(expected);
    }

    @Test
    void followsEveryPathOfAMappedDevice() throws IOException {
        String disk = "sys/devices/platform/host3/session7/target3:0:0/3:0:0:1/block/sdb";
        link("dev/mapper/q", "dev/dm-0");
        link("sys/class/block/sdb", disk);
        link("sys/class/block/sdb1", disk + "/sdb1");
        file(disk + "/sdb1/partition", "1");
        file("sys/class/block/dm-0/slaves/sdb1", "");
        file("sys/class/scsi_host/host3/proc_name", "iscsi_tcp");
        file("sys/class/iscsi_host/host3/netdev", "(null)");
        file("sys/class/iscsi_connection/connection7:0/address", "192.0.2.9");
        assertThat(device("/dev/mapper/q")).containsExactly(Endpoint.of("192.0.2.9"));

        file("sys/class/iscsi_host/host3/netdev", "eth2");
        link("sys/class/block/sdc", "sys/devices/pci0000:00/host4/rport-4:0-0/target4:0:0/4:0:0:1/block/sdc");
        file("sys/class/block/dm-0/slaves/sdc", "");
        assertThat(device("/dev/mapper/q")).containsExactly(new Endpoint("192.0.2.9", "", "eth2"), Endpoint.UNKNOWN);

        file("sys/class/scsi_host/host3/proc_name", "qla4xxx");
        assertThat(device("/dev/sdb")).containsExactly(Endpoint.UNKNOWN);
    }

    @Test
    void findsTheServersOfNvmeAndRbdDevices() throws IOException {
        file("sys/class/block/nvme1n1/device/nvme1/transport", "tcp");
        file("sys/class/block/nvme1n1/device/nvme1/address", "traddr=192.0.2.9,trsvcid=4420,host_traddr=192.0.2.1");
        file("sys/class/block/nvme1n1/device/nvme2/transport", "fc");
        file("sys/bus/rbd/devices/0/config_info", "192.0.2.8:6789 name=admin,key=client.admin pool image -");

        assertThat(device("/dev/nvme1n1"))
                .containsExactly(new Endpoint("192.0.2.9", "192.0.2.1", ""), Endpoint.UNKNOWN);
        assertThat(device("/dev/rbd0")).containsExactly(Endpoint.of("192.0.2.8"));
    }
}
