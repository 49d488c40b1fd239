package io.quorumfence.agent.fencing.inventory;

import java.util.List;

/**
 * One look over the process table, which shows {@link VmMerge} the running VMs even if libvirt hangs or lost them.
 *
 * @param complete false when a process may be a VM but does not say which, or the table could not be read
 * @param starting a fork of libvirt's daemon, or a qemu that the kernel is still loading: perhaps a VM's start
 * @param note one line, empty when there is nothing to say
 */
record ProcessScan(List<QemuProcess> vms, boolean complete, boolean starting, String note) {
    ProcessScan {
        vms = List.copyOf(vms);
    }
}
