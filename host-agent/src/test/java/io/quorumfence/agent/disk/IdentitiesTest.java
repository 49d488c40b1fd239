package io.quorumfence.agent.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.agent.host.Mounts;
import io.quorumfence.model.recovery.VolumeFact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which files and devices are the same on two hosts. The sysfs here is written after the kernel's layout. */
public class IdentitiesTest {
    @TempDir
    private Path root;

    public static Mounts mounts(String inside, String mount) {
        return Mounts.parse("1 0 8:1 / / rw - ext4 /dev/sda1 rw\n2 1 8:16 " + inside + " /pool rw shared:2 - " + mount);
    }

    private List<String> ids(Mounts mounts) {
        return new Identities(mounts, root)
                .of(new FileLooks.Look(Path.of("/pool/a b"), 0x8000, "77", 1, 0, "0:0", "f5"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/    | nfs4 nas:/vms rw,addr=192.0.2.1 | [export nas:/vms/a b, export 192.0.2.1:/vms/a b]",
                "/x   | nfs4 nas:/ rw                   | [export nas:/x/a b]",
                "/    | nfs4 [2001:db8::1]:/vms rw      | [export [2001:db8::1]:/vms/a b]",
                "/    | nfs4 localhost:/vms rw          | []",
                "/    | cifs //nas/my\\040vms rw        | [export nas:/my vms/a b]",
                "/    | fuse.glusterfs localhost:gv rw  | [fuse.glusterfs  inode 77 a b]",
                "/    | ceph admin@f.fs=/ rw            | [ceph f5 inode 77 a b]",
                "/    | xfs /dev/sdb rw                 | []",
                "/    | fuse.mergerfs /a:/b rw          | []",
                "/    | newfs store rw                  | []"
            })
    void identifiesAFileByItsFileSystem(String inside, String mount, String ids) {
        assertThat(ids(mounts(inside, mount))).hasToString(ids);
    }

    @ParameterizedTest
    @CsvSource({"ceph admin@f.fs=/ rw, FAILED", "fuse.glusterfs a:gv rw, UNKNOWN", "nfs4 nas:/ rw, UNKNOWN"})
    void aDeniedReadIsALossOnlyOnCephFs(String mount, ReadResult result) {
        Disk disk = new Identities(mounts("/", mount), root).locate("/pool/a");
        assertThat(disk.kind().understand(disk, "unknown Permission denied").result())
                .isEqualTo(result);
    }

    @Test
    void identifiesAClusterFileSystemByItsDisk() throws IOException {
        assertThat(ids(mounts("/", "gfs2 /dev/sdb rw"))).isEmpty();
        device("8:16", "sdb", "device/wwid", "naa.6001");
        assertThat(ids(mounts("/", "gfs2 /dev/sdb rw"))).containsExactly("wwid naa.6001 /a b");
        assertThat(ids(mounts("/", "ext4 /dev/sdb rw"))).isEmpty();
    }

    @Test
    void followsALinkToASharedMount() throws IOException {
        Path link = Files.createSymbolicLink(root.resolve("images"), Path.of("/pool/images"));
        assertThat(new Identities(mounts("/", "nfs4 nas:/vms rw"), root).byName(link + "/a.raw"))
                .containsExactly("export nas:/vms/images/a.raw");
    }

    @Test
    void identifiesBlockDevicesDownToTheirDisks() throws IOException {
        Identities devices = new Identities(new Mounts(List.of()), root);
        Path disk = device("8:16", "sdb", "device/wwid", "naa.6001");
        device("8:18", "sdb/sdb2", "partition", "2");
        Path virtual = device("8:32", "sdc", "device/wwid", "t10.ATA QEMU HARDDISK QM00001");
        Path volume = device("253:0", "dm-0", "dm/uuid", "LVM-abc");
        Files.createSymbolicLink(Files.createDirectory(volume.resolve("slaves")).resolve("sdb"), disk);
        device("253:1", "dm-1", "dm/uuid", "mpath-36001");
        device("147:1000", "drbd1000", "dev", "147:1000");
        write(root.resolve("run/udev/data/b147:1000"), "S:drbd/by-disk/x\nS:drbd/by-res/cs-1/0\n");
        device("7:0", "loop0", "dev", "7:0");

        assertThat(devices.device("8:18").ids()).containsExactly("wwid naa.6001 partition 2");
        assertThat(devices.device("253:0").ids()).containsExactly("mapped LVM-abc on wwid naa.6001");
        assertThat(devices.device("253:1").ids()).containsExactly("wwid mpath-36001");
        assertThat(devices.device("147:1000").ids()).containsExactly("drbd cs-1/0");
        assertThat(devices.device("7:0").ids()).isEmpty();
        Files.createSymbolicLink(volume.resolve("slaves/sdc"), virtual);
        assertThat(devices.device("253:0").ids()).isEmpty();
    }

    @Test
    void aCheckTellsOfANewSizeOnce() throws IOException {
        Path size = device("1:3", "sdb", "size", "8").resolve("size"); // the number of /dev/null
        Identities host = new Identities(mounts("/", "ext4 /dev/sdb rw"), root);
        Path lane = Files.writeString(root.resolve("lane"), "#!/bin/sh\necho 0 read\n");
        Files.setPosixFilePermissions(lane, PosixFilePermissions.fromString("rwx------"));
        AtomicInteger changes = new AtomicInteger();
        Disks disks = new Disks(Map.of("qf-lane", lane), changes::incrementAndGet);
        Runnable check = () -> disks.check(host, List.of("/dev/null"), Runnable::run);

        check.run();
        check.run();
        assertThat(changes).hasValue(1);

        write(size, "16\n");
        check.run();
        check.run();
        assertThat(changes).hasValue(2);
        assertThat(disks.latest("/dev/null").orElseThrow().facts()).containsEntry(VolumeFact.SIZE, "8192");
    }

    private Path device(String number, String name, String file, String text) throws IOException {
        Path device = root.resolve("sys/devices/block").resolve(name);
        write(device.resolve(file), text + "\n");
        Files.createSymbolicLink(
                Files.createDirectories(root.resolve("sys/dev/block")).resolve(number), device);
        return device;
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.resolveSibling("."));
        Files.writeString(file, text);
    }
}
