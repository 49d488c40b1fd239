package io.quorumfence.agent.disk;

import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.model.recovery.VolumeFact;
import java.util.Map;

/**
 * Whether this host can use a disk. Placement, starts and the disk watch go by it to keep a VM off a failing disk.
 *
 * @param whyNot why no VM should start on it here; empty if the check found no reason
 */
public record DiskAnswer(ReadResult result, String whyNot, Map<VolumeFact, String> facts) {
    public static final DiskAnswer UNKNOWN = new DiskAnswer(ReadResult.UNKNOWN, "");
    static final DiskAnswer HUNG = new DiskAnswer(ReadResult.HUNG, "requests to it hang");

    public DiskAnswer(ReadResult result, String whyNot) {
        this(result, whyNot, Map.of());
    }

    /** From a line of {@code qf-lane --look}. An error that is no loss may not apply to qemu, which then finds out. */
    public static DiskAnswer parse(String line) {
        if (line.startsWith("lost ")) {
            return new DiskAnswer(ReadResult.FAILED, "a read fails with " + line.substring("lost ".length()));
        }
        return line.equals("read") ? new DiskAnswer(ReadResult.READ, "") : line.equals("hung") ? HUNG : UNKNOWN;
    }

    public boolean isUsable() {
        return whyNot.isEmpty();
    }
}
