package io.quorumfence.sim.world;

import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** I6: of the claims that were decided within any one window, no more than the limit end as a fence. */
final class StormWatch {
    private final SimCell cell;
    /** In true time, when the first host knew of each. */
    private final Map<FenceToken, Long> claimedNs = new HashMap<>();

    private final Map<FenceToken, Long> fencesClaimedNs = new HashMap<>();

    StormWatch(SimCell cell) {
        this.cell = cell;
    }

    void seen(Claim claim) {
        claimedNs.putIfAbsent(claim.token(), cell.time.nowNs());
    }

    /** The claim is proven by a rung that counts, and no operator has passed the guard for it. */
    void fenced(Claim claim, SimHost suspect) {
        fencesClaimedNs.put(claim.token(), claimedNs.getOrDefault(claim.token(), cell.time.nowNs()));
        int limit = cell.stormLimit(suspect);
        // As the fastest clock measures it.
        long windowNs = suspect.config.stormWindow().toMillis() * (1_000_000 - suspect.config.rhoPpm());
        List<Long> times = fencesClaimedNs.values().stream().sorted().toList();
        for (int last = limit; last < times.size(); last++) {
            long spanNs = times.get(last) - times.get(last - limit);
            if (spanNs < windowNs) {
                cell.oracle.broken(
                        "I6", (limit + 1) + " fences within " + spanNs / SimCell.MILLI + " ms, limit " + limit);
            }
        }
    }
}
