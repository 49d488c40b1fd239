package io.quorumfence.record;

import io.quorumfence.model.Claim;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Proof;
import io.quorumfence.model.Rung;
import io.quorumfence.quorum.Quorum;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Hosts whose newest life has ended by its own promise, though nobody knows whether their kernel runs: proven by time,
 * or by their own word that they are latched, as they obeyed a claim or were shut down. Such a life acknowledges nobody
 * and sees nobody, and a later one joins by the record, where open claims bind it. So they count as promised, and
 * nobody has to reach or to ask them; see {@link #uncounted} for the majorities. What a shell says of a host's VMs
 * does not end its life (H1a). A host that an operator confirmed dead counts as ended too.
 */
public final class EndedLives {
    private EndedLives() {}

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
                .filter(rung -> rung == Rung.TIME || rung == Rung.PILL || rung == Rung.OPERATOR)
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
