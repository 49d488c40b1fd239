package io.quorumfence.agent.host.disk;

import io.quorumfence.agent.vmdisk.core.ReadResult;

/**
 * Whether this host can use a disk.
 *
 * @param whyNot why no VM should start on it here; empty if the check found no reason
 */
public record DiskState(ReadResult result, String whyNot) {
    public static final DiskState UNKNOWN = new DiskState(ReadResult.UNKNOWN, "");
    static final DiskState HUNG = new DiskState(ReadResult.HUNG, "requests to it hang");

    /** From a line of {@code qf-lane --look}. An error that is no loss may not apply to qemu, which then finds out. */
    public static DiskState parse(String line) {
        if (line.startsWith("lost ")) {
            return new DiskState(ReadResult.FAILED, "a read fails with " + line.substring("lost ".length()));
        }
        return line.equals("read") ? new DiskState(ReadResult.READ, "") : line.equals("hung") ? HUNG : UNKNOWN;
    }

    public boolean isUsable() {
        return whyNot.isEmpty();
    }
}
