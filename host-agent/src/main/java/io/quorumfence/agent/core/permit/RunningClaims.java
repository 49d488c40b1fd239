package io.quorumfence.agent.core.permit;

import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.RegisterOutcome;
import java.util.HashSet;
import java.util.Set;

/** Takes a claim in the record for each VM that runs here without one. */
final class RunningClaims {
    /** A VM that runs here and could not be claimed is tried again. */
    private static final long CLAIM_AGAIN_NS = 10_000 * Timing.MILLI;

    /** So many running VMs are claimed at a time, or a host full of them would hold up what others decide. */
    private static final int CLAIMS_AT_ONCE = 16;

    private RunningClaims() {}

    /** What runs here already is nobody else's: it is claimed as soon as it can be, and left alone whatever comes. */
    static void claimRunning(PermitState s, long nowNs) {
        if (s.inventory.vms().isEmpty() || !s.lease.lives(nowNs) || !s.replica.isRead()) {
            return;
        }
        Set<VmId> held = new HashSet<>();
        for (Permit permit : s.replica.ownPermits()) {
            if (permit.isHeldBy(s.self(), s.local.requireLife())) {
                held.add(permit.vm());
            }
        }
        for (VmSeen seen : s.inventory.vms()) {
            VmId vm = seen.vm();
            if (seen.pid() == 0) {
                continue; // a start of which libvirt knows, or an end: it is no VM that was seen to run
            }
            PermitState.ClaimRefused before = s.refusedClaims.get(vm);
            boolean due = before == null || nowNs >= before.againNs();
            if (s.claiming.size() < CLAIMS_AT_ONCE
                    && due
                    && !held.contains(vm)
                    && !isStarting(s, vm)
                    && s.claiming.add(vm)) {
                String claim = Permit.RUN_CLAIM + s.local.requireLife().counter() + "-" + nowNs;
                s.replica.submit(
                        new RecordChange.TakeClaim(claim, vm, s.self(), s.local.requireLife()),
                        new PermitRequest.RunWanted(vm, claim),
                        nowNs);
            }
        }
        if (!s.refusedClaims.isEmpty()) {
            s.refusedClaims.keySet().removeIf(vm -> !s.inventory.lists(vm));
        }
    }

    private static boolean isStarting(PermitState s, VmId vm) {
        return s.starts.values().stream().anyMatch(wait -> wait.vm().equals(vm));
    }

    static void runningClaimed(PermitState s, PermitRequest.RunWanted wanted, CellRecord record, Out out) {
        s.claiming.remove(wanted.vm());
        s.refusedClaims.remove(wanted.vm());
        record.permits().stream()
                .filter(permit ->
                        permit.requestId().equals(wanted.claim()) && permit.vm().equals(wanted.vm()))
                .findFirst()
                .ifPresent(permit -> {
                    // It was seen before it was claimed: the first complete list without it ends the claim.
                    s.seenRunning.add(permit.id());
                    out.event(new JournalEvent.RunningClaimed(wanted.vm(), permit.id()));
                });
    }

    static void runningRefused(
            PermitState s, PermitRequest.RunWanted wanted, RegisterOutcome.Refused refused, long nowNs) {
        s.claiming.remove(wanted.vm());
        s.refusedClaims.put(
                wanted.vm(), new PermitState.ClaimRefused(nowNs + CLAIM_AGAIN_NS, refused.code(), refused.detail()));
    }
}
