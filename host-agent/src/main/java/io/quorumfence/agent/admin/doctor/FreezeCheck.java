package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.fencing.local.FreezeSupport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Fails a host that has the action freeze and could not carry it out. With freeze-or-stop, it only gives notes. */
final class FreezeCheck {
    private FreezeCheck() {}

    static List<Finding> of(AgentConfig config) throws IOException {
        if (!config.cell().freezes()) {
            return List.of();
        }
        Finding possible = FreezeSupport.refusal(config)
                .map(text -> config.cell().mustFreeze()
                        ? Finding.fail(
                                "freeze",
                                text,
                                "remove the cause or use action freeze-or-stop (docs/reference/freeze.md)")
                        : Finding.note("freeze", text, "see docs/reference/freeze.md#hosts-that-cannot-freeze"))
                .orElse(Finding.ok("freeze", "the packet filter can hold back the writes of the running VMs"));
        // The disk watch restarts a VM that has lost its locks, which is no worse than stopping it.
        boolean isCured = !config.cell().mustFreeze() && config.cell().endsVmsOfLostStorages();
        Optional<Finding> locks = lostLocks(Path.of("/"))
                .map(found -> isCured ? Finding.note(found.check(), found.text(), found.remedy()) : found);
        return Stream.concat(Stream.of(possible), locks.stream()).toList();
    }

    static Optional<Finding> lostLocks(Path root) throws IOException {
        Path recovers = root.resolve("sys/module/nfs/parameters/recover_lost_locks");
        if (!Files.exists(recovers)
                || Files.readString(recovers).startsWith("Y")
                || !Files.readString(root.resolve("proc/mounts"), StandardCharsets.ISO_8859_1)
                        .contains(" nfs4 ")) {
            return Optional.empty();
        }
        return Optional.of(Finding.warn(
                "freeze-nfs-locks",
                "after an outage longer than the NFSv4 server's lease, resumed guests may get only disk errors",
                "lengthen that lease, or set nfs.recover_lost_locks=1"
                        + " (docs/reference/freeze.md#what-a-guest-may-notice)"));
    }
}
