package io.quorumfence.agent.diskwatch.core;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An alert of the disk watch, about a VM's disk or the whole host. Apart from a countdown, its text stays the same for
 * as long as its cause does.
 *
 * @param vm null if the alert concerns the whole host
 * @param disk the name in the guest's definition, such as {@code vda}; empty if libvirt did not say which
 */
public record DiskAlert(AlertCode code, @Nullable VmId vm, String name, String disk, String text) {
    /** Whether a running VM has the trouble now, unlike the alert that says what became of a VM. */
    public boolean isTrouble() {
        return vm != null && code != AlertCode.VMS_WITHOUT_STORAGE;
    }

    /** Adds when the VM will be ended here. */
    DiskAlert endingAt(long dueNs, long nowNs) {
        String end = " Unless that ends, the VM is stopped" + countdown(dueNs, nowNs) + " to restart on another host.";
        return dueNs > nowNs ? new DiskAlert(code, vm, name, disk, text + end) : this;
    }

    /**
     * The time left, as words for an alert; empty when the time is over. These words keep changing, so the agent
     * reports such an alert only once, and not at each change of its text.
     */
    static String countdown(long dueNs, long nowNs) {
        return dueNs > nowNs ? " in " + ((dueNs - nowNs) / Reads.SECOND + 1) + " s" : "";
    }

    /** As the agent's status shows it. */
    public StatusMessage.Alert shown(HostId self) {
        return new StatusMessage.Alert(
                code.code(),
                text,
                null,
                self.value(),
                vm == null ? null : List.of(new StatusMessage.AlertVm(vm.toString(), name)));
    }

    static List<DiskAlert> of(WatchedVm guest, Reads reads, long nowNs) {
        List<DiskAlert> alerts = new ArrayList<>();
        for (RunningVm.Disk disk : guest.vm.disks()) {
            ofDisk(guest, disk, reads, nowNs).ifPresent(alerts::add);
        }
        if (alerts.isEmpty() && guest.hasWaitedForEvent(nowNs)) {
            alerts.add(about(
                    AlertCode.VM_DISK_FAILED, guest.vm, "", "VM " + guest.vm.name() + " is paused for an I/O error."));
        }
        return alerts;
    }

    private static Optional<DiskAlert> ofDisk(WatchedVm guest, RunningVm.Disk disk, Reads reads, long nowNs) {
        List<Reads.Image> images = reads.of(disk);
        Optional<WatchedVm.Failure> failure = guest.failure(disk);
        AlertCode code = AlertCode.VM_DISK_FAILED;
        String what;
        if (images.stream().anyMatch(image -> image.result.isQuorumLost())) {
            what = "has lost its DRBD quorum or all current replicas";
        } else if (images.stream().anyMatch(Reads.Image::isLost)
                || failure.filter(known -> !known.full()).isPresent()) {
            what = guest.outage(disk.target()).failsOnlyForGuest(images, Reads.HANG_NS)
                    ? "returns I/O errors although this host can read it. Unless the storage is damaged or read-only,"
                            + " restart the VM: power it off and start it, because a reboot of the guest keeps qemu"
                    : "returns I/O errors";
        } else if (failure.isPresent()) {
            code = AlertCode.VM_DISK_FULL;
            what = "has no space left";
        } else if (images.stream().anyMatch(image -> image.hangs(nowNs))) {
            code = AlertCode.VM_DISK_HANGS;
            what = "has not answered a read for " + Reads.HANG_NS / Reads.SECOND + " s";
        } else if (guest.outage(disk.target()).mayHaveHarmedGuest(nowNs)) {
            what = "works again, but the guest got I/O errors while DRBD had no quorum. Restart the VM if its file"
                    + " systems have become read-only";
        } else {
            return Optional.empty();
        }
        String source = disk.chain().isEmpty() ? "" : " (" + disk.chain().get(0).name() + ")";
        String text = "Disk " + disk.target() + " of VM " + guest.vm.name() + source + " " + what + ".";
        return Optional.of(about(code, guest.vm, disk.target(), text));
    }

    /** What became of a VM whose disk has been bad for {@code lostAfter}. */
    static DiskAlert outcome(RunningVm vm, String disk, String what) {
        return about(
                AlertCode.VMS_WITHOUT_STORAGE,
                vm,
                disk,
                "VM " + vm.name() + " cannot use disk " + disk + " and " + what + ".");
    }

    private static DiskAlert about(AlertCode code, RunningVm vm, String disk, String text) {
        return new DiskAlert(code, vm.vm(), vm.name(), disk, text);
    }
}
