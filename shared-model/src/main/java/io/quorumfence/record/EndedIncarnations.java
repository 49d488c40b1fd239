package io.quorumfence.record;

import io.quorumfence.model.Claim;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Proof;
import io.quorumfence.quorum.Quorum;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the hosts whose newest incarnation has ended although their kernel may still run, so that fencing does not wait
 * for them. Such a host was proven by time or by an operator, or has said itself that its lease has expired for good,
 * by the poison pill or at a shutdown.
 *
 * <p>It acknowledges no peer, and the open fence claims bind its next incarnation when that joins. So it counts as
 * having promised; see {@link #uncounted} for the majorities. A proof by SSH fencing ends no incarnation, because the
 * agent may still run (rule 1).
 */
public final class EndedIncarnations {
    private EndedIncarnations() {}

    public static boolean isEnded(CellRecord record, HostId host) {
        HostEntry entry = record.hosts().get(host);
        return entry != null
                && !entry.gone()
                && record.standingClaimOn(host, entry.incarnation())
                        .filter(claim -> claim.isProven() && (claim.isOwnWord() || isPromisedEnd(claim)))
                        .isPresent();
    }

    private static boolean isPromisedEnd(Claim claim) {
        return claim.proof()
                .map(Proof::rung)
                .filter(method -> method == FencingMethod.TIME
                        || method == FencingMethod.PILL
                        || method == FencingMethod.OPERATOR)
                .isPresent();
    }

    /** Who is counted and may be asked: half of them have to agree before anything is done to a host (I5). */
    public static Set<HostId> living(CellRecord record) {
        Set<HostId> living = new HashSet<>(record.counted());
        living.removeAll(of(record));
        return living;
    }

    /**
     * The hosts that belong in the gone set (rule 26). Ended hosts are among them while that lowers the majority and
     * two hosts remain: time could not prove a host that counts alone. They keep their entries, since their kernels
     * may run.
     */
    static Set<HostId> uncounted(CellRecord record) {
        Set<HostId> ended = of(record);
        ended.removeAll(record.retired()); // in the gone set, such a host would count as removed
        Set<HostId> gone = new TreeSet<>(record.gone());
        gone.removeAll(ended);
        int withEnded = record.countedWithout(gone).size();
        int without = withEnded - ended.size();
        if (without >= 2 && Quorum.majority(without) < Quorum.majority(withEnded)) {
            gone.addAll(ended);
        }
        return gone;
    }

    public static Set<HostId> of(CellRecord record) {
        Set<HostId> ended = new HashSet<>();
        for (HostId host : record.hosts().keySet()) {
            if (isEnded(record, host)) {
                ended.add(host);
            }
        }
        return ended;
    }
}
