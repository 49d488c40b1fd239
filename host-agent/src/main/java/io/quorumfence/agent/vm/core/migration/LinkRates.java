package io.quorumfence.agent.vm.core.migration;

import io.quorumfence.model.recovery.MigrationReport.Link;
import io.quorumfence.model.recovery.MigrationReport.Transfer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers how fast each network has carried this host's migrations, for estimates of how long the next ones take. It
 * keeps the best rate of the last minutes of migrating, because a migration that skips unused memory does not fill the
 * link.
 */
public final class LinkRates {
    /** The rate of a shorter migration says little about the link. */
    private static final long SETTLED_MS = 5_000;

    private static final long KEEP_MS = 300_000;

    private record Rate(long bytesPerSecond, long atMs) {}

    private final Map<String, Rate> rates = new HashMap<>();

    /** @param plane empty for the first network */
    public void measure(String plane, List<Transfer> transfers, long nowMs) {
        long total = transfers.stream().mapToLong(Transfer::bytesPerSecond).sum();
        if (total > 0 && transfers.stream().anyMatch(transfer -> transfer.elapsedMs() >= SETTLED_MS)) {
            rates.merge(
                    plane,
                    new Rate(total, nowMs),
                    (best, next) -> best.bytesPerSecond > total && nowMs - best.atMs < KEEP_MS ? best : next);
        }
    }

    public List<Link> addTo(List<Link> links) {
        List<Link> measured = new ArrayList<>();
        for (Link link : links) {
            Rate rate = rates.getOrDefault(link.plane(), measured.isEmpty() ? rates.get("") : null);
            measured.add(rate == null ? link : new Link(link.plane(), link.speedMbit(), rate.bytesPerSecond));
        }
        return measured;
    }
}
