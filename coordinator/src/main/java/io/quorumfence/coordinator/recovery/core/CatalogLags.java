package io.quorumfence.coordinator.recovery.core;

import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Confirmations;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Finds the agents that do not get changes of the catalog which another agent has, so that no VM is placed on a host
 * that lacks its definition. A change that no agent has counts against none: its author may have died with it.
 */
final class CatalogLags {
    /** Longer than a failed call and its repetition on the next network. */
    private static final long LASTING_NS = TimeUnit.SECONDS.toNanos(15);

    private record Lag(long stamp, long sinceNs) {}

    private final Catalog catalog;
    private final Confirmations confirmations;

    /** By reader and author. */
    private final Map<HostId, Map<HostId, Lag>> lags = new HashMap<>();

    CatalogLags(Catalog catalog, Confirmations confirmations) {
        this.catalog = catalog;
        this.confirmations = confirmations;
    }

    /**
     * By author, the stamp that the reader has lastingly not got beyond. Call it for each of the reader's reports.
     *
     * @param isBusy the reader is starting VMs, which excuses a lag that has not lasted yet
     */
    Map<HostId, Long> stuckAt(HostId reader, Set<HostId> authors, Set<HostId> reporting, boolean isBusy, long nowNs) {
        Map<HostId, Lag> before = lags.getOrDefault(reader, Map.of());
        Map<HostId, Lag> now = new HashMap<>();
        Map<HostId, Long> stuck = new HashMap<>();
        for (HostId author : authors) {
            long stamp = confirmations.reached(reader, author);
            if (!author.equals(reader)
                    && catalog.reached(author) > stamp
                    && reporting.stream().anyMatch(other -> confirmations.reached(other, author) > stamp)) {
                Lag old = before.get(author);
                Lag lag = old != null && old.stamp == stamp ? old : new Lag(stamp, nowNs);
                if (nowNs - lag.sinceNs > LASTING_NS) {
                    stuck.put(author, stamp);
                } else if (isBusy) {
                    continue;
                }
                now.put(author, lag);
            }
        }
        lags.put(reader, now);
        return stuck;
    }
}
