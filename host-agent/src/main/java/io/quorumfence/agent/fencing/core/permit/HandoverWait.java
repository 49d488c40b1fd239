package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Refusal;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.replica.Pending;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.RefusalStreak;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.record.CellRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Delays a refusal that may rest on old news. A script that stops or starts a VM on one host and then starts or
 * migrates it on another is faster than the first host's heartbeat and its change of the cell record.
 */
final class HandoverWait {
    private static final int BEATS = 3;
    private static final Set<StartRefusal> PASSING =
            Set.of(StartRefusal.VM_SEEN_ELSEWHERE, StartRefusal.SILENT_HOST_MAY_HAVE_IT, StartRefusal.SOURCE_UNSEEN);

    /** Nobody waits for the answer: the record that it brings is applied like any other. */
    private record SourceWanted() implements Pending {}

    /** This host has known a record with this next number since that time. */
    private record Numbered(long next, long sinceNs) {}

    private final PermitContext agent;
    /** The record's recent next numbers, the oldest first. */
    private final List<Numbered> numbers = new ArrayList<>();

    private long readNs = Timing.NEVER;
    private RefusalStreak streak = RefusalStreak.NONE;

    HandoverWait(PermitContext agent) {
        this.agent = agent;
    }

    void noteRecord(long nowNs) {
        long next = agent.record().map(CellRecord::nextNumber).orElse(0L);
        if (next != numberAt(nowNs)) {
            numbers.add(new Numbered(next, nowNs));
        }
        while (numbers.size() > 1 && nowNs - numbers.get(1).sinceNs() > Migrations.RESERVED_NS) {
            numbers.remove(0);
        }
    }

    private long numberAt(long ns) {
        for (int i = numbers.size() - 1; i >= 0; i--) {
            if (numbers.get(i).sinceNs() <= ns) {
                return numbers.get(i).next();
            }
        }
        return 0;
    }

    /** A question may reach the core long after the hook has asked it. An owner that is newer is not its source. */
    StartWait.Way migration(VmId vm, long askedNs) {
        StartWait.Way way = StartWait.Way.migration(agent.record(), vm, agent.self());
        return new StartWait.Way(true, 0, Math.min(way.knownBelow(), numberAt(askedNs + firstMomentsNs())));
    }

    private long firstMomentsNs() {
        return agent.context.timing().beatNs() / 2;
    }

    /**
     * The record of a migration's first moments tells its source. This host's copy may be a heartbeat old, so it is
     * read again meanwhile. That is not done if the VM came from a silent host, which may still be the source.
     */
    StartWait withSource(StartWait wait, long nowNs) {
        if (!seeksSource(wait, nowNs)) {
            return wait;
        }
        if (nowNs - readNs >= agent.context.timing().beatNs() / 10) {
            readNs = nowNs;
            agent.replica.read(new SourceWanted(), nowNs);
        }
        return wait.by(StartWait.Way.migration(agent.record(), wait.vm(), agent.self()));
    }

    private boolean seeksSource(StartWait wait, long nowNs) {
        return wait.way().incoming()
                && !wait.deciding()
                && nowNs - wait.askedNs() < firstMomentsNs()
                && agent.lease.lives(nowNs)
                && agent.record().stream()
                        .flatMap(record -> record.openPermits(wait.vm()).stream())
                        .noneMatch(permit -> agent.detector.isSuspected(permit.lastHost()));
    }

    /** Whether the start should be judged again instead of getting this refusal. */
    boolean delays(StartWait wait, Refusal refusal, long nowNs) {
        if (seeksSource(wait, nowNs)
                || (PASSING.stream().anyMatch(code -> code.is(refusal.code())) && isRecent(wait, nowNs))) {
            return true;
        }
        streak = streak.refused(wait.askedNs(), nowNs);
        return false;
    }

    /** Whether the record would refuse the start for the ownership of a peer that may be about to give it up. */
    boolean awaitsOwner(StartWait wait, long nowNs) {
        CellRecord record = agent.record().orElseThrow();
        return record.openPermits(wait.vm()).stream()
                        .anyMatch(permit -> permit.stage() == PermitStage.REDEEMED
                                && !permit.destination().equals(agent.self())
                                && record.host(permit.destination())
                                        .filter(record::isOver)
                                        .isEmpty())
                && isRecent(wait, nowNs);
    }

    /** A host that is being fenced sends no news, and the refusal then says when to retry. */
    private boolean isRecent(StartWait wait, long nowNs) {
        long limitNs = Math.min(
                BEATS * agent.context.timing().beatNs() + agent.workers.decisionDelayNs(),
                agent.config.hook().answerNs() / 2);
        return nowNs - wait.askedNs() < limitNs
                && streak.allowsWait(wait.askedNs())
                && agent.fencing.retryAdvice(wait.vm(), nowNs).isEmpty();
    }
}
