package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.host.DomainDefinition;
import io.quorumfence.agent.host.LibvirtClient;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.host.disk.RbdLock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Spares a restarted guest the wait of up to 30 s until Ceph has expired the watch of its old qemu. */
final class DeadLockHolders {
    private static final long LOOK_NS = TimeUnit.SECONDS.toNanos(1);

    private DeadLockHolders() {}

    /**
     * Begins the evictions, which go on beside the start.
     *
     * @param ranHere the old qemu had the address that the new one will have, so the start waits a second at most
     *     until the holders are known
     */
    static void evict(LibvirtClient connection, String xml, boolean ranHere) throws IOException {
        List<RbdLock> locks = xml.contains("rbd") ? RbdLock.of(DomainDefinition.parse(xml)) : List.of();
        long qemuNs = ranHere ? System.nanoTime() + LOOK_NS : 0;
        List<CompletableFuture<Boolean>> looks = new ArrayList<>();
        for (RbdLock lock : locks) {
            String key = lock.key(connection);
            CompletableFuture<Boolean> looked = new CompletableFuture<>();
            looks.add(looked);
            Threads.start("rbd-lock", () -> lock.evictDeadHolder(key, qemuNs, () -> looked.complete(true)));
        }
        if (ranHere) {
            looks.forEach(looked -> looked.completeOnTimeout(false, qemuNs - System.nanoTime(), TimeUnit.NANOSECONDS)
                    .join());
        }
    }
}
