package io.quorumfence.agent.fencing.core.permit;

import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.RegisterOutcome;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Takes a VM claim in the cell record for each VM that runs here without one, so that no other host starts it. */
final class RunningClaims {
    /** A VM that runs here and could not be claimed is tried again. */
    private static final long CLAIM_AGAIN_NS = 10_000 * Timing.MILLI;

    /** So many running VMs are claimed at a time, or a host full of them would hold up what others decide. */
    private static final int CLAIMS_AT_ONCE = 16;

    private record ClaimRefused(long againNs, String code, String detail) {}

    private final PermitContext agent;
    private final LocalPermits permits;
    private final HookStarts hook;

    /** VMs that run here and whose claim is being decided. */
    private final Set<VmId> claiming = new HashSet<>();
    /** When a claim that was refused is asked for again, and why it was refused. */
    private final Map<VmId, ClaimRefused> refusedClaims = new LinkedHashMap<>();

    /** What was last found to need no claim. */
    private record AllHeld(List<VmSeen> vms, List<Permit> permits, Incarnation incarnation) {}

    private @Nullable AllHeld allHeld;

    RunningClaims(PermitContext agent, LocalPermits permits, HookStarts hook) {
        this.agent = agent;
        this.permits = permits;
        this.hook = hook;
    }

    /** What runs here already is nobody else's: it is claimed as soon as it can be, and left alone whatever comes. */
    void claimRunning(long nowNs) {
        if (agent.inventory.vms().isEmpty() || !agent.lease.lives(nowNs) || !agent.replica.isRead()) {
            return;
        }
        AllHeld last = allHeld;
        allHeld = new AllHeld(agent.inventory.vms(), agent.replica.ownPermits(), agent.local.requireIncarnation());
        if (allHeld.equals(last) && refusedClaims.isEmpty()) {
            return;
        }
        Set<VmId> held = new HashSet<>();
        for (Permit permit : agent.replica.ownPermits()) {
            if (permit.isHeldBy(agent.self(), agent.local.requireIncarnation())) {
                held.add(permit.vm());
            }
        }
        for (VmSeen seen : agent.inventory.vms()) {
            VmId vm = seen.vm();
            if (seen.pid() == 0) {
                continue; // a start of which libvirt knows, or an end: it is no VM that was seen to run
            }
            allHeld = held.contains(vm) ? allHeld : null;
            ClaimRefused before = refusedClaims.get(vm);
            boolean due = before == null || nowNs >= before.againNs();
            if (claiming.size() < CLAIMS_AT_ONCE
                    && due
                    && !held.contains(vm)
                    && !hook.isStarting(vm)
                    && claiming.add(vm)) {
                String claim =
                        Permit.RUN_CLAIM + agent.local.requireIncarnation().counter() + "-" + nowNs;
                agent.replica.submit(
                        new RecordChange.TakeClaim(claim, vm, agent.self(), agent.local.requireIncarnation()),
                        new PermitRequest.RunWanted(vm, claim),
                        nowNs);
            }
        }
        if (!refusedClaims.isEmpty()) {
            refusedClaims.keySet().removeIf(vm -> !agent.inventory.lists(vm));
        }
    }

    void runningClaimed(PermitRequest.RunWanted wanted, CellRecord record, Out out) {
        claiming.remove(wanted.vm());
        refusedClaims.remove(wanted.vm());
        record.permits().stream()
                .filter(permit ->
                        permit.requestId().equals(wanted.claim()) && permit.vm().equals(wanted.vm()))
                .findFirst()
                .ifPresent(permit -> {
                    // It was seen before it was claimed: the first complete list without it ends the claim.
                    permits.of(permit.id()).spend();
                    out.event(new JournalEvent.RunningClaimed(wanted.vm(), permit.id()));
                });
    }

    void runningRefused(PermitRequest.RunWanted wanted, RegisterOutcome.Refused refused, long nowNs) {
        claiming.remove(wanted.vm());
        refusedClaims.put(wanted.vm(), new ClaimRefused(nowNs + CLAIM_AGAIN_NS, refused.code(), refused.detail()));
    }

    void alerts(List<StandingAlert> alerts) {
        refusedClaims.forEach((vm, no) -> alerts.add(new StandingAlert(
                StartRefusal.PERMIT_EXISTS.is(no.code()) ? AlertCode.VM_CLAIMED_ELSEWHERE : AlertCode.VM_UNCLAIMED,
                AlertSubject.of(agent.self(), List.of(vm)),
                "VM " + vm + " runs on " + agent.self() + ", which cannot record that it owns the VM (" + no.code()
                        + "): " + Phrases.ended(no.detail()))));
    }
}
