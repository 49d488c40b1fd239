package io.quorumfence.agent.fencing.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Warns if the kernel denies qf-fence-helper a killed VM's open disks, by which it checks for late writes. */
public final class PtraceScope {
    public static final Path FILE = Path.of("/proc/sys/kernel/yama/ptrace_scope");

    private PtraceScope() {}

    /** What should be known of it. Most kernels have no such file, or a lower value. */
    public static Optional<String> notice(Path file) {
        try {
            return Files.readString(file).strip().equals("3")
                    ? Optional.of("kernel.yama.ptrace_scope is 3: a killed VM with NFS disks that root cannot"
                            + " read counts as running until the next boot")
                    : Optional.empty();
        } catch (IOException none) {
            return Optional.empty();
        }
    }
}
