package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * This coordinator's efforts to get a permit for one run of a VM, and the pauses between them. A coordinator that
 * restarts forgets them, and only asks again sooner.
 */
final class Attempt {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int FREQUENT_TRIES = 30;
    private static final int CRASH_DOUBLINGS_MAX = 6;
    private static final long OWN_HOST_NS = 10 * SECOND_NS;

    final long run;
    final Map<HostId, Integer> refusals = new HashMap<>();
    /** The latest request. Its id is used again after a refusal, so that the gate keeps one resource for it. */
    RecoveryCommand.@Nullable AskGate request;

    boolean isPending;
    /** Granted, and not yet in the record that this coordinator sees. */
    @Nullable
    PermitView permit;

    String code = "";
    String detail = "";

    /** The gate has refused a request for this run. The coordinator then goes on alone, and leaves the lead. */
    boolean wasRefused;

    private long leftToLeaderNs = Long.MAX_VALUE;
    private long ownHostSinceNs = Long.MAX_VALUE;
    private long crashSeenNs = Long.MAX_VALUE;
    private int refusedInARow;
    private int failuresSeen;
    private long askNs = Long.MIN_VALUE;
    private long retryNs = Long.MIN_VALUE;

    Attempt(long run) {
        this.run = run;
    }

    /** Takes the gate's verdict on the pending request; a request that the gate does not know counts as refused. */
    void follow(Function<String, Optional<Verdict>> verdicts, long nowNs) {
        if (request == null || !isPending) {
            return;
        }
        Verdict verdict =
                verdicts.apply(request.id()).orElse(new Verdict.Cancelled("the gate did not take the request"));
        code = verdict.code();
        detail = verdict.text();
        isPending = verdict instanceof Verdict.Pending;
        if (verdict instanceof Verdict.Allow allow) {
            permit = allow.permit();
            request = null;
            refusedInARow = 0;
        } else if (!isPending) {
            wasRefused = true;
            askNs = nowNs + (SECOND_NS << Math.min(refusedInARow++, 5)) / 2;
            if (code.equals(Reason.DESTINATION_UNFIT.code())) {
                refusedBy(request.question().destination());
            }
            if (verdict instanceof Verdict.Cancelled || code.equals(Reason.PERMIT_ENDED.code())) {
                request = null;
            }
        }
    }

    /** Pauses after each failed start, and for longer once an NFSv4 lease would have run out. */
    void noteFailures(VmEntry entry, long nowNs) {
        int failures = entry.failures().stream()
                .filter(failure -> failure.kind() != VmFailure.Kind.MIGRATION)
                .mapToInt(VmFailure::count)
                .sum();
        if (failures != failuresSeen) {
            retryNs = nowNs + (failures > FREQUENT_TRIES ? 30 : Math.min(failures, 5)) * SECOND_NS;
            failuresSeen = failures;
        }
    }

    /**
     * Why a VM that has crashed does not start yet. From the second crash on, the pause doubles from 2 s to 64 s.
     *
     * @param followsRunningVm it starts after a VM that seems to run. Crashes are reported one by one, so even the
     *     first then gets the shortest pause
     */
    Optional<String> crashPause(VmEntry entry, boolean followsRunningVm, long nowNs) {
        boolean isRepeated = entry.crashes() > 1;
        if (entry.state() != VmEntry.State.CRASHED || !(isRepeated || followsRunningVm)) {
            return Optional.empty();
        }
        crashSeenNs = Math.min(crashSeenNs, nowNs);
        int seconds = 1 << (isRepeated ? Math.min(entry.crashes() - 1, CRASH_DOUBLINGS_MAX) : 1);
        String why = isRepeated
                ? "it crashed " + entry.crashes() + " times in a row"
                : "a VM that goes before it may have crashed too";
        return nowNs - crashSeenNs < seconds * SECOND_NS
                ? Optional.of(why + ", so it restarts after " + seconds + " s")
                : Optional.empty();
    }

    /** Whether to go on waiting for the VM's own host, which has just booted. */
    boolean waitsForOwnHost(long nowNs) {
        ownHostSinceNs = Math.min(ownHostSinceNs, nowNs);
        return nowNs - ownHostSinceNs < OWN_HOST_NS;
    }

    /** Since when the VM, which is down, has waited for nothing but the leading coordinator. */
    long leftToLeaderSince(long nowNs) {
        leftToLeaderNs = Math.min(leftToLeaderNs, nowNs);
        return leftToLeaderNs;
    }

    /** Some coordinator has got a permit. */
    void permitted() {
        leftToLeaderNs = Long.MAX_VALUE;
        wasRefused = false;
    }

    void refusedBy(HostId host) {
        refusals.merge(host, 1, Integer::sum);
    }

    /** The cell has changed, so the gate may answer differently. */
    void resetBackOff() {
        askNs = Long.MIN_VALUE;
        refusedInARow = 0;
    }

    boolean isDue(long nowNs) {
        return nowNs >= askNs && nowNs >= retryNs;
    }

    Optional<HostId> pendingDestination() {
        return isPending && request != null ? Optional.of(request.question().destination()) : Optional.empty();
    }

    void cancel(Pass pass) {
        if (isPending && request != null) {
            pass.commands.add(new RecoveryCommand.CancelRequest(request.id()));
            request = null;
            isPending = false;
        }
    }
}
