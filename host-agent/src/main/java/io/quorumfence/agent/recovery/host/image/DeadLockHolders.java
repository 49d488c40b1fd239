package io.quorumfence.agent.recovery.host.image;

import io.quorumfence.agent.host.DomainDefinition;
import io.quorumfence.agent.host.LibvirtClient;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.host.disk.RbdLock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Spares a restarted guest the wait of up to 30 s until Ceph has expired the watch of its old qemu. The evictions go on
 * beside the start. They must not mistake a new qemu for the old one, so the start does not end, and the VM cannot go
 * to another host, until the holders are known or it is too late to look for them.
 */
public record DeadLockHolders(List<CompletableFuture<Boolean>> looks, long notAfterNs) {
    private static final long LOOK_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long LOOK_FIRST_NS = TimeUnit.SECONDS.toNanos(1);

    /** @param ranHere the old qemu had the address that the new one will have, so the looks must also precede qemu */
    public static DeadLockHolders evict(LibvirtClient connection, String xml, boolean ranHere) throws IOException {
        List<RbdLock> locks = xml.contains("rbd") ? RbdLock.of(DomainDefinition.parse(xml)) : List.of();
        long notAfterNs = System.nanoTime() + (ranHere ? LOOK_FIRST_NS : LOOK_NS);
        List<CompletableFuture<Boolean>> looks = new ArrayList<>();
        for (RbdLock lock : locks) {
            String key = lock.key(connection);
            CompletableFuture<Boolean> looked = new CompletableFuture<>();
            looks.add(looked);
            Threads.start(
                    "rbd-lock", () -> lock.evictDeadHolder(key, notAfterNs, ranHere, () -> looked.complete(true)));
        }
        DeadLockHolders holders = new DeadLockHolders(looks, notAfterNs);
        if (ranHere) {
            holders.awaitLooks();
        }
        return holders;
    }

    /** Waits for the looks, and not for the evictions. */
    public void awaitLooks() {
        looks.forEach(looked -> looked.completeOnTimeout(false, notAfterNs - System.nanoTime(), TimeUnit.NANOSECONDS)
                .join());
    }
}
