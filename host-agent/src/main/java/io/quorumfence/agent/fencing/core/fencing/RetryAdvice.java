package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostEntry;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;

/** Tells the caller of a refused start when to try again, or what to do, if a silent host had the VM. */
final class RetryAdvice {
    private static final long SECOND_NS = 1_000 * Timing.MILLI;

    private final FencingContext s;
    private final WatchdogDeadlines deadlines;

    RetryAdvice(FencingContext s, WatchdogDeadlines deadlines) {
        this.s = s;
        this.deadlines = deadlines;
    }

    /** Text to append to the refusal; empty when no proof is under way. */
    String of(VmId vm, long nowNs) {
        CellRecord record = s.record().orElseThrow();
        return record.hosts().values().stream()
                .filter(entry -> s.detector.isSuspected(entry.host()) && !record.isOver(entry))
                .filter(entry -> mayHold(entry.host(), vm, record))
                .findFirst()
                .map(entry -> advice(entry, nowNs))
                .orElse("");
    }

    private boolean mayHold(HostId host, VmId vm, CellRecord record) {
        return record.openPermits(vm).stream()
                        .anyMatch(permit -> permit.destination().equals(host))
                || s.workers
                        .newestBeat(host)
                        .filter(beat -> beat.vms().names(vm))
                        .isPresent();
    }

    private String advice(HostEntry entry, long nowNs) {
        if (s.context.isDisabled()) {
            return "; Quorumfence is disabled, so no host fences " + entry.host()
                    + ": make sure that it is powered off, then run `qf host confirm-dead " + entry.host()
                    + " --why TEXT`";
        }
        WatchdogDeadline time = deadlines.status(entry.host(), entry.incarnation());
        long waitNs = time.possible() ? Math.max(0, time.opensNs() - nowNs) : s.timing.selfNs();
        long seconds = (waitNs + s.workers.sightingDelayNs()) / SECOND_NS + 2;
        return "; " + entry.host() + " is being fenced, retry in " + seconds + " s"
                + (time.possible() ? "" : " or see `qf status`");
    }
}
