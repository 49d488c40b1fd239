package io.quorumfence.agent.doctor;

import io.quorumfence.agent.app.AgentConfig;
import io.quorumfence.agent.process.FreezeSupport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Fails a host that has the action freeze and could not carry it out. */
final class FreezeCheck {
    private FreezeCheck() {}

    static List<Finding> of(AgentConfig config) throws IOException {
        if (!config.cell().freezes()) {
            return List.of();
        }
        Finding possible = FreezeSupport.refusal(config)
                .map(text -> Finding.fail(
                        "freeze", text, "remove the cause or use action stop-vms (docs/reference/freeze.md)"))
                .orElse(Finding.ok("freeze", "the packet filter can hold back the writes of the running VMs"));
        return Stream.concat(Stream.of(possible), lostLocks(Path.of("/")).stream())
                .toList();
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
