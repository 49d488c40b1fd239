package io.quorumfence.agent.vmdisk.core;

import io.quorumfence.model.VmId;
import java.util.List;

/**
 * An active VM as libvirt describes it.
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
     * @param cached whether writes wait in this host's page cache
     * @param copying whether a block job may switch it to another image
     */
    public record Disk(String target, List<DiskSource> chain, boolean cached, boolean copying) {
        public Disk {
            chain = List.copyOf(chain);
        }
    }

    public RunningVm paused(Pause why) {
        return why == pause ? this : new RunningVm(vm, run, name, memoryMiB, why, disks);
    }

    List<DiskSource> sources() {
        return disks.stream().flatMap(disk -> disk.chain().stream()).toList();
    }
}
