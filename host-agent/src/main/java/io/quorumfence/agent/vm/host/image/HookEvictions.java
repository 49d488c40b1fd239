package io.quorumfence.agent.vm.host.image;

import io.quorumfence.agent.disk.RbdLock;
import io.quorumfence.agent.hook.HookDisks;
import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Evicts the {@link DeadLockHolders} of a start by a cloud or an operator. The hook's threads call it. */
public final class HookEvictions implements HookDisks {
    private static final Logger LOG = LoggerFactory.getLogger(HookEvictions.class);

    private final HookDisks next;
    private final String uri;
    private final Function<VmId, Set<String>> fencedAddresses;
    /** Of the starts that wait in the hook. libvirt releases each start that fails. */
    private final Map<VmId, List<RbdLock>> waiting = new ConcurrentHashMap<>();

    /** @param fencedAddresses the hosts whose clients lose the locks of this VM; must not block */
    public HookEvictions(HookDisks next, String uri, Function<VmId, Set<String>> fencedAddresses) {
        this.next = next;
        this.uri = uri;
        this.fencedAddresses = fencedAddresses;
    }

    @Override
    public Optional<String> refusal(VmId vm, boolean incoming, Start start) throws IOException, InterruptedException {
        String xml = incoming ? "" : start.xml();
        try {
            waiting.put(vm, DeadLockHolders.locksOf(xml));
        } catch (IOException e) {
            LOG.warn("The agent cannot read the Ceph images of VM {}: {}", vm, e.getMessage());
        }
        return next.refusal(vm, incoming, start);
    }

    @Override
    public void admitted(VmId vm, long limitNs) {
        List<RbdLock> locks = waiting.remove(vm);
        Set<String> addresses = fencedAddresses.apply(vm);
        if (locks != null && !addresses.isEmpty()) {
            DeadLockHolders holders = DeadLockHolders.within(limitNs);
            locks.forEach(lock -> holders.begin(looked -> {
                try {
                    lock.evictHolderAt(addresses, Libvirt.once(uri, lock::key), holders.notAfterNs(), looked);
                } catch (IOException e) {
                    LOG.warn("The agent cannot look at the lock of image {}: {}", lock.image(), e.getMessage());
                }
            }));
            holders.awaitLooks();
        }
    }

    @Override
    public void released(VmId vm) {
        waiting.remove(vm);
        next.released(vm);
    }
}
