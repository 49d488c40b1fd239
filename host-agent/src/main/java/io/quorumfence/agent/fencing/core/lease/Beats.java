package io.quorumfence.agent.fencing.core.lease;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.Beat;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.MailEntry;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageList;
import java.util.Optional;

/** The lease's renewals by storage: this host's beats, and the mail that keeps them from counting. */
final class Beats {
    private Beats() {}

    static void write(LeaseState s, WorkerState worker, Optional<FenceToken> obeyed, long nowNs, Out out) {
        // Whoever waits until this host knows it needs its next agent to know it, too.
        long version = s.replica.storedVersion();
        int membership = s.record().map(CellRecord::membership).orElse(0);
        Beat beat = new Beat(
                s.self(),
                s.local.requireIncarnation(),
                s.local.phase(),
                s.nextSequence(nowNs),
                version,
                membership,
                s.replica.storedEpoch(),
                CephOnly.notes(s).addTo(PublishedTerms.at(s, nowNs)),
                s.inventory.published(),
                obeyed);
        s.standIn.beforeBeat(s, beat.terms(), nowNs, out);
        s.workers.writeBeat(worker, beat, s.arming.termsVersion, nowNs, out);
    }

    /** A storage counts only if beat write and mailbox read both finished there, clean, for the present incarnation. */
    static void written(LeaseState s, WorkerState worker, long nowNs) {
        if (s.local.isJoined()
                && s.local.requireIncarnation().counter() == worker.beatCounter()
                && isOnOpenStorages(s)) {
            s.workers.countBeat(worker, isHeld(s, worker));
            renewByStorage(s, nowNs);
        }
    }

    /**
     * Claims are mailed only to the storages of an open record, and a seal binds nobody who knows one (rule 22). A host
     * that knows no record is bound by every seal.
     */
    private static boolean isOnOpenStorages(LeaseState s) {
        return s.record().isEmpty() || StorageList.of(s.record().get()).isOpenOn(s.config.storageIds());
    }

    static boolean isRenewedByPeers(LeaseState s, long nowNs) {
        return nowNs - s.renewals.networkNs <= 2 * s.timing.beatNs();
    }

    /** No beat waits when the lease would not survive that. */
    static boolean mayWait(LeaseState s, WorkerState worker, long nowNs) {
        boolean beatRenews = s.leaseLives(nowNs) && !isHeld(s);
        // A beat may take one request more than the three of a record operation.
        long spareNs = Math.max(s.timing.scanNs(), worker.slowRoundNs() / 3);
        long beatEndNs = nowNs + worker.twoWritesNs() + spareNs;
        return isRenewedByPeers(s, nowNs) || !beatRenews || beatEndNs < s.leaseEndNs();
    }

    /**
     * The storages renew the lease from the oldest start among the freshest majority. Each worker has its own cadence:
     * a claim's mailbox majority and this one share a worker on which either this host's mailbox read came after the
     * claimer's write, or the claimer's slot read came after this host's beat (decision 0002).
     */
    private static void renewByStorage(LeaseState s, long nowNs) {
        // Where mail of a member is not read, or on other storages than the record's, a majority meets nobody's (rule
        // 14).
        if (!s.local.isJoined() || isHeld(s) || s.isMisled) {
            return;
        }
        long start = s.workers.cleanMajorityStartNs();
        // A start that was not within the lease when it completes is late: the lease expiry has been checked at nowNs
        // already.
        if (start <= nowNs && start > Timing.NEVER) {
            s.renewals.renewedByStorage(start);
        }
    }

    /** Whether some mailbox speaks of this incarnation with a token that is not spent. */
    static boolean isHeld(LeaseState s) {
        for (WorkerState worker : s.workers.all()) {
            if (isHeld(s, worker)) {
                return true;
            }
        }
        return false;
    }

    static boolean isHeld(LeaseState s, WorkerState worker) {
        for (MailEntry entry : worker.mail()) {
            if (binds(s, entry)) {
                return true;
            }
        }
        return false;
    }

    static boolean binds(LeaseState s, MailEntry entry) {
        if (s.local.incarnation() == null || !entry.binds(s.local.incarnation())) {
            return false;
        }
        if (s.replica.knownVersion() < entry.recordVersion() || s.record().isEmpty()) {
            return true;
        }
        return s.record()
                .get()
                .claim(entry.token())
                .filter(claim -> claim.isOpen() || claim.isProven())
                .isPresent();
    }
}
