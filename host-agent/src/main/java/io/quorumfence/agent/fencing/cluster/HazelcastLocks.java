package io.quorumfence.agent.fencing.cluster;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.quorumfence.model.HostId;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The fencing locks, as keys of a Hazelcast map. Never forces a lock open: it might be another host's by then. */
final class HazelcastLocks implements ClusterLocks {
    static final String MAP = "quorumfence.work";

    private final IMap<String, String> map;
    /** A renewal re-enters the lock, and Hazelcast wants one unlock for each entry. */
    private final Map<HostId, Integer> entries = new ConcurrentHashMap<>();

    HazelcastLocks(IMap<String, String> map) {
        this.map = map;
    }

    /**
     * Blocks. Takes and returns a lock of nobody's first, because the first call of a process loads classes and assigns
     * partitions for longer than an answer to the core may take.
     */
    static HazelcastLocks of(HazelcastInstance hazelcast) {
        IMap<String, String> map = hazelcast.getMap(MAP);
        // A key of this member alone, and no host's id: those have no slash.
        String key = "/" + hazelcast.getLocalEndpoint().getUuid();
        if (map.tryLock(key)) {
            map.unlock(key);
        }
        return new HazelcastLocks(map);
    }

    @Override
    public boolean tryLock(HostId suspect, long waitMs, long leaseMs) throws InterruptedException {
        boolean taken = map.tryLock(suspect.value(), waitMs, TimeUnit.MILLISECONDS, leaseMs, TimeUnit.MILLISECONDS);
        if (taken) {
            entries.merge(suspect, 1, Integer::sum);
        } else {
            entries.remove(suspect);
        }
        return taken;
    }

    @Override
    public void unlock(HostId suspect) {
        try {
            for (int left = Objects.requireNonNullElse(entries.remove(suspect), 1); left > 0; left--) {
                map.unlock(suspect.value());
            }
        } catch (IllegalMonitorStateException ignored) {
            // Its lease had ended.
        }
    }
}
