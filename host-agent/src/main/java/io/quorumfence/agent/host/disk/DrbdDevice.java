package io.quorumfence.agent.host.disk;

import io.quorumfence.agent.vmdisk.core.ReadResult;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A DRBD volume. It is never opened, because that can prevent a promotion on another host. */
final class DrbdDevice implements StorageKind {
    private static final Logger LOG = LoggerFactory.getLogger(DrbdDevice.class);
    private static final String LINK = "S:drbd/by-res/";

    @Override
    public boolean holds(Disk disk) {
        return DrbdStatus.minor(disk.path()).isPresent();
    }

    @Override
    public List<String> ids(Disk disk) {
        return Disk.text(disk.host().root().resolve("run/udev/data/b" + disk.attribute("dev")))
                .lines()
                .filter(line -> line.startsWith(LINK))
                .map(line -> "drbd " + line.substring(LINK.length()))
                .limit(1)
                .toList();
    }

    @Override
    public void check(List<Disk> disks, DiskPrograms programs, ObjIntConsumer<DiskState> answer) {
        DrbdStatus status = status(programs);
        for (int i = 0; i < disks.size(); i++) {
            ReadResult result = status.of(DrbdStatus.minor(disks.get(i).path()).orElseThrow());
            String why = result == ReadResult.UNKNOWN
                    ? "DRBD is suspended, or drbdsetup does not show its state"
                    : "DRBD has no quorum or no current data";
            answer.accept(new DiskState(result, result == ReadResult.READ ? "" : why), i);
        }
    }

    /** Makes a frozen volume fail the requests that it holds. Looks again first, because the quorum may be back. */
    static void failRequests(Disk disk, DiskPrograms programs) {
        String minor = DrbdStatus.minor(disk.path()).orElse("");
        DrbdStatus status = status(programs);
        if (status.of(minor) == ReadResult.FROZEN) {
            String resource = status.resourceOf(minor).orElseThrow();
            LOG.warn("Demoting a DRBD resource without quorum, so that its writes fail. resource={}", resource);
            programs.output("drbdsetup", "secondary", "--force", resource);
        }
    }

    private static DrbdStatus status(DiskPrograms programs) {
        return DrbdStatus.parse(programs.output("drbdsetup", "events2", "--now", "all"));
    }
}
