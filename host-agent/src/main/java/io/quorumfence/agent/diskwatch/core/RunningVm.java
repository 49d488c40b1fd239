package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.model.VmId;
import java.util.List;

/**
 * An active VM as libvirt describes it, with what the disk watch needs to check its disks and to resume or stop it.
 *
 * @param run differs for each start
 */
public record RunningVm(VmId vm, long run, String name, long memoryMiB, Pause pause, List<Disk> disks) {
    public RunningVm {
        disks = List.copyOf(disks);
    }

    /** Why the guest does not run. */
    public enum Pause {
        NONE,
        IO_ERROR,
        /** Its owner, a migration, a snapshot or anything else. */
        OTHER
    }

    /**
     * One disk of the guest.
     *
     * @param target its name in the guest's definition, such as {@code vda}
     * @param copying whether a block job may switch it to another image
     */
    public record Disk(String target, List<DiskSource> chain, boolean copying) {
        public Disk {
            chain = List.copyOf(chain);
        }

        boolean isWritten() {
            return chain.stream().anyMatch(DiskSource::written);
        }
    }

    public RunningVm paused(Pause why) {
        return why == pause ? this : new RunningVm(vm, run, name, memoryMiB, why, disks);
    }

    List<DiskSource> sources() {
        return disks.stream().flatMap(disk -> disk.chain().stream()).toList();
    }
}
