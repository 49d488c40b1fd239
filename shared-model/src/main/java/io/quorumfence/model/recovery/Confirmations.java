package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Whose changes each agent has, by that agent's own feed. Not thread-safe. */
public final class Confirmations {
    private final Map<HostId, Map<HostId, Long>> reached = new HashMap<>();
    private final Set<HostId> older = new HashSet<>();

    /** Notes changes that came from the host's agent itself. */
    public void note(HostId from, Catalog.Changes changes) {
        Catalog.Sync sync = changes.sync();
        if (sync == null) {
            older.add(from);
            return;
        }
        older.remove(from);
        sync.reached()
                .forEach(row ->
                        reached.computeIfAbsent(from, host -> new HashMap<>()).put(row.host(), row.stamp()));
    }

    /** The stamp up to which the reader has all changes of the author. */
    public long reached(HostId reader, HostId author) {
        return reached.getOrDefault(reader, Map.of()).getOrDefault(author, 0L);
    }

    public boolean has(HostId reader, Catalog.Change change) {
        return reached(reader, change.by()) >= change.stamp();
    }

    /** Whether the host's agent is of a release that confirms nothing. */
    public boolean isOlder(HostId host) {
        return older.contains(host);
    }
}
