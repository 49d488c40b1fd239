package io.quorumfence.agent.diskwatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.disk.core.DiskSource.Kind;
import io.quorumfence.agent.diskwatch.core.DiskCalls;
import io.quorumfence.agent.diskwatch.core.RunningVm;
import io.quorumfence.agent.libvirt.DiskViews;
import io.quorumfence.model.VmId;
import io.quorumfence.wire.api.Messages;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DomainDisksTest {
    private static final VmId VM = new VmId(new UUID(1, 1));
    private static final String XML = """
            <domain><name>db</name><memory unit='KiB'>2097152</memory><devices>
              <disk type='file' device='disk'><driver cache='none'/><source file='/vms/top'/>
                <backingStore type='file'><source file='/vms/base'/><backingStore/></backingStore>
                <mirror type='file' job='copy'><source file='/vms/copy'/></mirror>
                <target dev='vda'/><alias name='virtio-disk0'/></disk>
              <disk type='volume'><source pool='p' volume='v'/><target dev='vdb'/><alias name='ua-data'/></disk>
              <disk type='network' device='disk'><driver cache='writeback'/>
                <auth username='cloud'><secret type='ceph' uuid='5f000000-0000-4000-8000-000000000001'/></auth>
                <source protocol='rbd' name='vms/db'><host name='mon1' port='6789'/></source><target dev='vdc'/></disk>
              <disk type='network' device='lun'><source protocol='iscsi' name='iqn.x/1'/><target dev='sda'/></disk>
              <disk type='file' device='disk'><source file='/run/seed'/><target dev='vdd'/><readonly/></disk>
              <disk type='file' device='cdrom'><source file='/iso/a'/><target dev='hdc'/></disk>
            </devices></domain>""";

    private static DomainDisks read() throws IOException {
        return read(XML);
    }

    private static DomainDisks read(String xml) throws IOException {
        return DomainDisks.read(
                VM,
                1,
                xml,
                new DomainDisks.Host(
                        (pool, volume) -> Optional.of("/" + pool + "/" + volume),
                        (path, isWritten) -> new DiskSource(Kind.PATH, path, List.of(), isWritten, null)));
    }

    private static List<DiskSource> sources() throws IOException {
        return read().vm().disks().stream()
                .flatMap(disk -> disk.chain().stream())
                .toList();
    }

    @ParameterizedTest
    @MethodSource(DiskViews.ALL)
    void agreesWithTheOtherFeaturesAboutADisk(DiskViews views) throws IOException {
        String seen = read(views.xml()).vm().disks().stream()
                .map(disk -> disk.chain().stream()
                        .map(image -> image.kind() + " " + image.name() + (image.written() ? " w" : ""))
                        .toList()
                        .toString())
                .collect(Collectors.joining());
        assertThat(seen).isEqualTo(views.watch());
    }

    @Test
    void findsEveryImageThatTheGuestNeeds() throws IOException {
        assertThat(sources())
                .extracting(DiskSource::kind, DiskSource::name, DiskSource::written)
                .containsExactly(
                        tuple(Kind.PATH, "/vms/top", true),
                        tuple(Kind.PATH, "/vms/base", false),
                        tuple(Kind.PATH, "/p/v", true),
                        tuple(Kind.RBD, "vms/db", true),
                        tuple(Kind.OTHER, "iqn.x/1", true),
                        tuple(Kind.PATH, "/run/seed", false));
        assertThat(sources().get(3).ceph())
                .isEqualTo(new DiskSource.Ceph(
                        List.of(new DiskSource.Monitor("mon1", "6789")),
                        "",
                        "cloud",
                        "5f000000-0000-4000-8000-000000000001",
                        ""));
        assertThat(read().targets()).containsEntry("virtio-disk0", "vda").containsEntry("ua-data", "vdb");
        assertThat(read().vm().memoryMiB()).isEqualTo(2048);
    }

    @Test
    void findsTheDiskOfABlockJob() throws IOException {
        assertThat(read().vm().disks())
                .filteredOn(RunningVm.Disk::copying)
                .map(RunningVm.Disk::target)
                .containsExactly("vda");
    }

    @Test
    void everyKindOfImageReachesAPeerUnchanged() throws Exception {
        DiskCalls.Question question = new DiskCalls.Question(List.of(new DiskCalls.Need(VM, 1, sources())));

        assertThat(Messages.readRequest(Messages.tree(Messages.toMap(question)), DiskCalls.Question.class))
                .isEqualTo(question);
    }
}
