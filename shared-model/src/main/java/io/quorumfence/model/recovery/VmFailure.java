package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;

/** How often starts or migrations of a VM failed in one way on one destination, and the latest reason. */
public record VmFailure(HostId host, Kind kind, int count, String reason) {
    /** What failed. */
    public enum Kind {
        /** libvirt could not start it. */
        START,
        /** qemu could not lock a disk image. The lock of a dead NFSv4 client ends with its lease. */
        IMAGE_LOCK,
        /** The destination was not ready, which says nothing about the VM. */
        REFUSED,
        MIGRATION
    }
}
