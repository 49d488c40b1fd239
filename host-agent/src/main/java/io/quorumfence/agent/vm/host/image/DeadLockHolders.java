package io.quorumfence.agent.vm.host.image;

import io.quorumfence.agent.disk.RbdLock;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.LibvirtClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Spares a restarted guest the wait of up to 30 s until Ceph has expired the watch of its old qemu. The evictions go on
 * beside the start. They must not mistake a new qemu for the old one, so the start does not end, and the VM cannot go
 * to another host, until the holders are known or it is too late to look for them.
 */
public record DeadLockHolders(List<CompletableFuture<Boolean>> looks, long notAfterNs) {
    private static final long LOOK_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long LOOK_FIRST_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * For a restart by recovery.
     *
     * @param ranHere the old qemu had the address that the new one will have, so the looks must also precede qemu
     */
    public static DeadLockHolders evict(LibvirtClient connection, String xml, boolean ranHere) throws IOException {
        DeadLockHolders holders = within(ranHere ? LOOK_FIRST_NS : LOOK_NS);
        for (RbdLock lock : locksOf(xml)) {
            String key = lock.key(connection);
            holders.begin(looked -> lock.evictDeadHolder(key, holders.notAfterNs, ranHere, looked));
        }
        if (ranHere) {
            holders.awaitLooks();
        }
        return holders;
    }

    static List<RbdLock> locksOf(String xml) throws IOException {
        return xml.contains("rbd") ? RbdLock.of(DomainDefinition.parse(xml)) : List.of();
    }

    static DeadLockHolders within(long limitNs) {
        return new DeadLockHolders(new ArrayList<>(), System.nanoTime() + Math.min(limitNs, LOOK_NS));
    }

    /** @param eviction runs its argument once it knows the holder */
    void begin(Consumer<Runnable> eviction) {
        CompletableFuture<Boolean> looked = new CompletableFuture<>();
        looks.add(looked);
        Threads.start("rbd-lock", () -> eviction.accept(() -> looked.complete(true)));
    }

    /** Waits for the looks, and not for the evictions. */
    public void awaitLooks() {
        looks.forEach(looked -> looked.completeOnTimeout(false, notAfterNs - System.nanoTime(), TimeUnit.NANOSECONDS)
                .join());
    }
}
