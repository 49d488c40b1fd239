package io.quorumfence.record;

import io.quorumfence.model.Claim;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Drops old claims, permits and epochs that bind no host any more, so that the cell record fits in its block. */
final class Compaction {
    /** Ended permits kept so that a late retry still finds its answer. */
    static final int ENDED_PERMITS = 32;
    /** Closed claims kept for people. */
    static final int CLOSED_CLAIMS = 16;
    /** Epochs kept at least, so that a claimer can judge a suspect that had not read the newest one. */
    static final int EPOCHS = 8;
    /** And at most: each takes a byte for every host that is gone. */
    private static final int EPOCHS_MAX = 32;

    private Compaction() {}

    /**
     * Closed claims that count for the storm guard have a place of their own, or a run of withdrawn ones would make it
     * forget. As many are kept as there are members: a higher limit guards nothing.
     */
    static List<Claim> claims(List<Claim> claims, Map<HostId, HostEntry> hosts, int members) {
        List<Claim> counting = new ArrayList<>();
        List<Claim> others = new ArrayList<>();
        for (Claim claim : claims) {
            if (!claim.isOpen() && isSuperseded(claim, hosts)) {
                (StormGuard.counts(claim) ? counting : others).add(claim);
            }
        }
        List<Claim> kept = dropOldest(claims, counting, Math.max(CLOSED_CLAIMS, members));
        return dropOldest(kept, others, CLOSED_CLAIMS);
    }

    /**
     * A proven claim is the gate's evidence until a later incarnation of its host joined; other closed ones bind
     * nobody.
     */
    private static boolean isSuperseded(Claim claim, Map<HostId, HostEntry> hosts) {
        HostEntry entry = hosts.get(claim.suspect());
        return !claim.isProven() || entry == null || entry.incarnation().isLaterThan(claim.incarnation());
    }

    static List<Permit> permits(List<Permit> permits) {
        if (permits.size() <= ENDED_PERMITS) {
            return permits;
        }
        List<Permit> ended = permits.stream().filter(permit -> !permit.isOpen()).toList();
        return dropOldest(permits, ended, ENDED_PERMITS);
    }

    /** Half of the hosts may fall silent in one epoch. Each starts an epoch with its proof, and one when it rejoins. */
    static int epochs(int members) {
        return Math.min(EPOCHS_MAX, Math.max(EPOCHS, members));
    }

    static List<GoneSet> extend(List<GoneSet> history, Set<HostId> gone, int members) {
        List<GoneSet> next = new ArrayList<>(history);
        while (next.size() >= epochs(members)) {
            next.remove(leastNeeded(next));
        }
        next.add(new GoneSet(history.get(history.size() - 1).epoch() + 1, gone));
        return next;
    }

    /**
     * A claimer checks every set from the suspect's epoch on, so it misses none that a later epoch repeats. The first
     * epoch says how far back the record is complete, and goes only if no other can.
     */
    private static int leastNeeded(List<GoneSet> history) {
        List<Set<HostId>> sets = history.stream().map(GoneSet::gone).toList();
        return IntStream.range(1, sets.size())
                .filter(index -> sets.lastIndexOf(sets.get(index)) > index)
                .findFirst()
                .orElse(0);
    }

    private static <T> List<T> dropOldest(List<T> all, List<T> droppable, int keep) {
        if (droppable.size() <= keep) {
            return all;
        }
        List<T> kept = new ArrayList<>(all);
        kept.removeAll(new HashSet<>(droppable.subList(0, droppable.size() - keep)));
        return kept;
    }
}
