package io.quorumfence.sim.world;

import io.quorumfence.model.Claim;
import io.quorumfence.model.FenceToken;
import io.quorumfence.record.CellRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** I6: of the claims that were decided within any one window, no more than the limit end as a fence. */
final class StormWatch {
    private final SimCell cell;

    /** By claim: whether its suspect would have kept its VMs running, when it was claimed. */
    private final Map<FenceToken, Boolean> keepsVms = new HashMap<>();
    /** In true time, when the first host knew of each. */
    private final Map<FenceToken, Long> claimedNs = new HashMap<>();

    private final Map<FenceToken, Long> fencesClaimedNs = new HashMap<>();

    StormWatch(SimCell cell) {
        this.cell = cell;
    }

    /** A claim that supersedes an intent is a takeover, and keeps the time of that claim. */
    void seen(Claim claim, CellRecord record) {
        long sinceNs = record.claims().stream()
                .filter(other -> other.isOpen() && other.binds(claim.suspect(), claim.incarnation()))
                .mapToLong(other -> claimedNs.getOrDefault(other.token(), cell.time.nowNs()))
                .reduce(cell.time.nowNs(), Math::min);
        if (claimedNs.putIfAbsent(claim.token(), sinceNs) == null) {
            SimHost host = cell.host(claim.suspect());
            boolean protectedVms = host.vms.all().stream().anyMatch(vm -> !host.spares(vm));
            keepsVms.put(claim.token(), protectedVms && !cell.arms(host));
        }
    }

    /** The claim is proven by a fencing method that counts, and no operator has passed the guard for it. */
    void fenced(Claim claim, SimHost suspect) {
        if (suspect.config.stormLimit() == 0 && !hurts(claim, suspect)) {
            return;
        }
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

    /** The default limit counts only a power-off, and SSH fencing of VMs that their host would have kept running. */
    private boolean hurts(Claim claim, SimHost host) {

        boolean leaseRuns = host.powered
                && host.keeper.isBounded()
                && host.nowNs()
                        < host.keeper.expiryNs() - host.config.deadlines().act().toNanos();
        return switch (claim.proof().orElseThrow().rung()) {
            case POWER -> cell.oracle.power.cut.contains(claim.token());
            case SIBLING_SSH -> Objects.requireNonNull(keepsVms.get(claim.token())) || leaseRuns;
            default -> false;
        };
    }
}
