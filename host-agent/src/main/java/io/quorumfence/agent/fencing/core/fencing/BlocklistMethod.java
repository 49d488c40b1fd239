package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.config.TakeoverTime;
import io.quorumfence.model.Beat;
import io.quorumfence.model.BeatNotes;
import io.quorumfence.model.BlocklistProof;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.Terms;
import io.quorumfence.record.CellRecord;

/**
 * The proof by Ceph's blocklist (rule 28). Once the lease of an armed suspect has ended, it cannot keep its VMs. An
 * entry then costs it nothing more, and stops their writes before its watchdog is known to have done so. The guests
 * keep their network, so the entry proves only once the ordinary reset is due.
 */
final class BlocklistMethod {
    /** For so long, no off goes to a silent fence device, because every proof would wait for it. */
    private static final long HEAD_START_NS = 5_000 * Timing.MILLI;

    private final FencingContext s;
    private final FenceWork work;
    private final TimeMethod time;

    /** The guard shall add the entries. */
    private boolean isWanted;

    private boolean isConfirmed;

    BlocklistMethod(FencingContext s, FenceWork work, TimeMethod time) {
        this.s = s;
        this.work = work;
        this.time = time;
    }

    Finding check(SshEvidence ssh, long nowNs) {
        WatchdogDeadline deadline = time.deadline();
        if (ssh.foundAlive() || !applies(deadline, nowNs) || nowNs <= leaseEndNs(deadline)) {
            return Finding.NOTHING_NEW;
        }
        isWanted = true;
        if (!isConfirmed) {
            return new Finding.Waiting("waiting for its entry on Ceph's blocklist, or its watchdog deadline");
        }
        return nowNs > resetDueNs(deadline)
                ? new Finding.Proven(BlocklistProof.of(withDrift(deadline.opensNs() - nowNs)))
                : new Finding.Waiting("Ceph's blocklist rejects it; waiting until its watchdog reset is due");
    }

    /** Whether this method is expected to prove without further help. */
    boolean isImminent(long nowNs) {
        WatchdogDeadline deadline = time.deadline();
        return applies(deadline, nowNs)
                && nowNs <= (isConfirmed ? resetDueNs(deadline) : leaseEndNs(deadline)) + HEAD_START_NS;
    }

    boolean isWanted() {
        return isWanted;
    }

    void confirmed() {
        isConfirmed = true;
    }

    private boolean applies(WatchdogDeadline deadline, long nowNs) {
        return s.context.guardDigest() != 0
                && deadline.possible()
                && nowNs <= deadline.opensNs()
                && deadline.terms().filter(Terms::isEndEnforced).isPresent()
                && s.workers.newestBeat(work.suspect).filter(this::isCephOnly).isPresent()
                && hasBeatenToTheEnd(deadline, nowNs)
                && allHostsCheckStarts();
    }

    /** The hook records each start and migration first, so the record shows those that came after the beat. */
    private boolean isCephOnly(Beat beat) {
        return beat.incarnation().equals(work.incarnation)
                && BeatNotes.of(beat).cephOnly()
                && s.replica.permits().stream()
                        .filter(permit -> permit.stage() == PermitStage.REDEEMED)
                        .filter(permit -> permit.destination().equals(work.suspect))
                        .allMatch(permit -> beat.vms().names(permit.vm()));
    }

    /** A host without its agent or its storages lives on without beats, and its last one says little of its VMs. */
    private boolean hasBeatenToTheEnd(WatchdogDeadline deadline, long nowNs) {
        long beatNs = nowNs - s.detector.storageAge(work.suspect, work.incarnation, nowNs);
        return lastSeenNs(deadline) - beatNs <= s.detector.suspectNs(work.suspect);
    }

    /** Any member may start the VMs, also one that is down now. The suspect's digest vouches for its addresses. */
    private boolean allHostsCheckStarts() {
        CellRecord record = s.record().orElseThrow();
        return record.members().stream()
                .filter(host -> !host.equals(s.self()) && !record.retired().contains(host))
                .allMatch(host -> s.workers
                        .newestBeat(host)
                        .filter(beat -> record.isJoined(host, beat.incarnation()))
                        .filter(beat -> BeatNotes.of(beat).guard() == s.context.guardDigest())
                        .isPresent());
    }

    private long lastSeenNs(WatchdogDeadline deadline) {
        return deadline.opensNs() - TakeoverTime.ns(deadline.terms().orElseThrow(), s.config.rhoPpm());
    }

    /** The terms include a hold or a long lease. */
    private long leaseEndNs(WatchdogDeadline deadline) {
        return lastSeenNs(deadline) + withDrift(deadline.terms().orElseThrow().selfNs());
    }

    private long resetDueNs(WatchdogDeadline deadline) {
        return lastSeenNs(deadline)
                + TakeoverTime.ordinaryResetNs(deadline.terms().orElseThrow(), s.config);
    }

    private long withDrift(long spanNs) {
        return TakeoverTime.withDrift(spanNs, s.config.rhoPpm());
    }
}
