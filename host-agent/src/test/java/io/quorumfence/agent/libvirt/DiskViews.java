package io.quorumfence.agent.libvirt;

import java.util.stream.Stream;

/** One definition, and what each feature must make of its disk. The tests of the three features share these cases. */
public record DiskViews(String xml, String fencing, String recovery, String watch) {
    public static final String ALL = "io.quorumfence.agent.libvirt.DiskViews#all";

    /** Volume V of pool P has the path /P/V. */
    public static Stream<DiskViews> all() {
        return Stream.of("""
                <disk type='file'><source file='/top'/><backingStore><source dev='/base'/></backingStore></disk>
                => [/top, /base] cached => DISK path /top; BACKING path /base => [PATH /top w, PATH /base]

                <disk type='network'><driver cache='writeback'/><source protocol='rbd' name='p/i'/>
                <backingStore type='file'><source file='/base'/></backingStore></disk>
                => [/base] => DISK device rbd:p/i [rbd /p/i]; BACKING path /base => [RBD p/i w, PATH /base]

                <disk type='network'><driver cache='writeback'/><source protocol='rbd' name='p/i'/>
                <backingStore type='file'><source file='/base'/></backingStore><mirror job='active-commit'/></disk>
                => [/base] cached
                => DISK device rbd:p/i [rbd /p/i]; BACKING path /base
                => [RBD p/i w, PATH /base]

                <disk type='file'><source file='/top'/><backingStore type='network'>
                <source protocol='rbd' name='p/i'><snapshot name='s'/><host name='m'/></source></backingStore></disk>
                => [/top] cached
                => DISK path /top; BACKING device rbd:p/i@s [rbd m/p/i@s]
                => [PATH /top w, RBD p/i]

                <disk type='file'><driver cache='none'/><source file='/meta'>
                <dataStore type='block'><source dev='/data'/></dataStore></source></disk>
                => [/meta, /data] => DISK path /meta; DISK path /data => [PATH /meta w, PATH /data w]

                <disk type='block' device='lun'><driver cache='directsync'/><shareable/><source dev='/lun'>
                <reservations><source type='unix' path='/pr.sock'/></reservations></source></disk>
                => [/lun] => SHARED_DISK path /lun => [PATH /lun w]

                <disk type='volume'><source pool='p' volume='v'/></disk>
                => [/p/v] cached => DISK volume p/v; PRESENT pool p => [PATH /p/v w]

                <disk type='volume'><source pool='p' volume='v' mode='direct'/></disk>
                => [] => DISK volume p/v; PRESENT pool p => [OTHER v w]

                <disk type='file'><source file='/seed'/><readonly/></disk>
                => [/seed] => PRESENT path /seed => [PATH /seed]

                <disk type='dir'><source dir='/d'/><readonly/></disk>
                => [/d] => PRESENT path /d => [OTHER dir]

                <disk type='vhostvdpa'><source dev='/dev/vdpa'/></disk>
                => [] => DISK path /dev/vdpa => [OTHER vhostvdpa w]

                <disk type='vhostuser'><source type='unix' path='/s'/></disk>
                => [] => DISK device unix /s => [OTHER vhostuser w]

                <disk type='file' device='cdrom'><source file='/i.iso'/><readonly/></disk>
                => [] => AS_AT_HOME path /i.iso =>
                """.split("\n\n", -1))
                .map(paragraph -> paragraph.strip().split("\\s*=>\\s*", -1))
                .map(row ->
                        new DiskViews("<domain><devices>" + row[0] + "</devices></domain>", row[1], row[2], row[3]));
    }
}
