package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.host.ProgramRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Refuses a host whose kernel lacks a system call that has no safe fallback. The fence helper tries the calls. */
final class KernelChecks {
    private static final String NEWER = "boot Linux 5.10 or later (docs/reference/host-systems.md#older-kernels)";

    private KernelChecks() {}

    static List<Finding> of(AgentConfig config, Path natives) {
        String helper = natives.resolve("qf-fence-helper").toString();
        return of(
                config.cell().host().value() + "'s kernel " + System.getProperty("os.version"),
                ProgramRun.of(List.of(helper, "--kernel"), "", Duration.ofSeconds(20)),
                config.blocklisting().isPresent());
    }

    static List<Finding> of(String kernel, ProgramRun probe, boolean blocklists) {
        if (probe.code() != 0) {
            return List.of(Finding.fail(
                    "kernel",
                    "the fence helper does not run on " + kernel + ": " + probe.complaint(),
                    "install a package that was built for this system (docs/reference/host-systems.md#packages)"));
        }
        List<Finding> problems = probe.out()
                .lines()
                .map(call -> lacking(kernel + " lacks " + call, call, blocklists))
                .toList();
        return Finding.orOk(problems, "kernel", "it has the system calls that fencing needs");
    }

    private static Finding lacking(String lacks, String call, boolean blocklists) {
        return switch (call) {
            case "statx" -> Finding.fail("kernel", lacks + ", so a quorum file or device cannot be checked", NEWER);
            case "pidfd_getfd" -> unsentWrites(lacks, blocklists);
            default -> Finding.fail("kernel", lacks + ", so the fence helper cannot kill a VM safely", NEWER);
        };
    }

    /** A check of its own, so that a site without such disks can ignore this one alone. */
    private static Finding unsentWrites(String lacks, boolean blocklists) {
        String text = lacks + ", so a killed qemu's unsent writes can still reach ";
        return blocklists
                ? Finding.warn("unsent-writes", text + "iSCSI and NBD disks; Ceph's blocklist guards RBD", NEWER)
                : Finding.fail(
                        "unsent-writes", text + "RBD, iSCSI and NBD disks", "for RBD set cephBlocklist, or " + NEWER);
    }
}
