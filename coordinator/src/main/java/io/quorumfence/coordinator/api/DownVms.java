package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import java.util.Optional;

/** Refuses an operator's retry or forget of a VM that would not do what it says. Pure. */
final class DownVms {
    private final Planner planner;
    private final CellFacts facts;

    DownVms(Planner planner, CellFacts facts) {
        this.planner = planner;
        this.facts = facts;
    }

    void checkRetry(VmId vm, boolean force) throws Refused {
        VmEntry entry = planner.catalog().vm(vm).orElse(null);
        if (entry == null || entry.state() == VmEntry.State.STOPPED) {
            throw new Refused(
                    409,
                    RecoveryRefusal.NO_DEFINITION,
                    label(vm) + " was stopped by its owner, or no agent has published its definition;"
                            + " qf vm start starts a stopped VM");
        }
        boolean isDown = facts.isDown(entry);
        if (force && !isDown) {
            throw notDown(vm, "only a VM that is down can be forced to start");
        }
        var hold = isDown && !force ? planner.hold(entry).orElse(null) : null;
        if (hold != null && !hold.code().equals(Machine.Hold.OVERLAY)) {
            String detail = label(vm) + " stays held: " + Phrases.ended(hold.why()) + " " + planner.wayOut(hold, entry);
            throw new Refused(Reply.relayed(409, hold.code(), detail));
        }
    }

    void checkForget(VmId vm) throws Refused {
        VmEntry entry = planner.catalog().described(vm).orElse(null);
        boolean isStopped = entry != null && entry.state() == VmEntry.State.STOPPED;
        // If a suspected host turns out to live, it publishes its running VM again.
        if (facts.isListed(vm) || (entry != null && !isStopped && !facts.mayBeDown(entry))) {
            throw notDown(vm, "shut it down, and recovery leaves it off");
        }
        if (entry == null
                && (status(vm).isEmpty() || planner.catalog().latestChange(vm).isEmpty())) {
            throw new Refused(
                    409,
                    RecoveryRefusal.NO_DEFINITION,
                    "no agent has published a definition of " + label(vm) + ", so recovery does not start it");
        }
        // A later run that only a heartbeat spoke of is shown as blocked until it is forgotten.
        if (isStopped && status(vm).isEmpty()) {
            throw new Refused(409, ApiRefusal.VM_STOPPED, label(vm) + " is already stopped, and stays off");
        }
    }

    private Refused notDown(VmId vm, String advice) {
        return new Refused(
                409, ApiRefusal.VM_NOT_DOWN, label(vm) + " runs, or its host is not proven to have failed; " + advice);
    }

    private Optional<VmStatus> status(VmId vm) {
        return planner.statuses().stream().filter(one -> one.vm().equals(vm)).findFirst();
    }

    private String label(VmId vm) {
        return "VM "
                + planner.catalog().vm(vm).map(entry -> entry.profile().name()).orElse(vm.toString());
    }
}
