package io.quorumfence.coordinator.recovery.core;

import io.quorumfence.coordinator.recovery.core.intent.Intents;
import io.quorumfence.coordinator.recovery.core.lifecycle.Decision;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.lifecycle.Resets;
import io.quorumfence.coordinator.recovery.core.lifecycle.Restarts;
import io.quorumfence.coordinator.recovery.core.maintenance.DiskFailovers;
import io.quorumfence.coordinator.recovery.core.maintenance.Drains;
import io.quorumfence.coordinator.recovery.core.maintenance.Evacuations;
import io.quorumfence.coordinator.recovery.core.maintenance.MaintenanceStops;
import io.quorumfence.coordinator.recovery.core.maintenance.Returns;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Makes the one {@link Decision} about each VM. It changes nothing but the pass, so a forecast may ask too. */
final class Precedence {
    private interface Rule {
        Optional<? extends Decision> decide(Pass pass, VmEntry entry);
    }

    /** The first rule that applies decides. ARCHITECTURE.md has the same table. */
    private final List<Rule> table;

    Precedence(Intents intents, Stops stops, MaintenanceStops maintenance, Returns returns) {
        table = List.of(
                when(intents::stops, new Decision.Stop(Decision.Cause.REQUEST)),
                stops::plannedWait,
                when(
                        (pass, vm) -> pass.runs(vm) && stops.isCellShuttingDown(),
                        new Decision.Stop(Decision.Cause.CELL_SHUTDOWN)),
                (pass, vm) -> Optional.ofNullable(pass.migrations.get(vm.vm())).map(Decision.Follow::new),
                (pass, vm) ->
                        Optional.of(vm).filter(any -> pass.facts.disabled()).map(it -> whileDisabled(pass, it)),
                when(Resets::isDue, new Decision.Reset()),
                when(maintenance::isUnderWay, new Decision.Stop(Decision.Cause.MAINTENANCE)),
                Restarts::decide,
                when(Drains::isDue, new Decision.Leave(Decision.Cause.MAINTENANCE)),
                when(DiskFailovers::isDue, new Decision.Leave(Decision.Cause.HOST_RESET)),
                when(Evacuations::isDue, new Decision.Leave(Decision.Cause.DEGRADED_HOST)),
                when(returns::isDue, new Decision.Leave(Decision.Cause.RETURN)));
    }

    void decideAll(Pass pass) {
        pass.vms().forEach(entry -> pass.decided(entry, decide(pass, entry)));
    }

    private Decision decide(Pass pass, VmEntry entry) {
        for (Rule rule : table) {
            Optional<? extends Decision> decision = rule.decide(pass, entry);
            if (decision.isPresent()) {
                return decision.get();
            }
        }
        return Pass.KEEP;
    }

    /** Only an operator starts a VM, and only once its last run has ended, because no host fences by itself. */
    private static Decision whileDisabled(Pass pass, VmEntry entry) {
        if (!pass.facts.mayBeDown(entry) || pass.isLeftAlone(entry)) {
            return Pass.KEEP;
        }
        if (pass.facts.isDown(entry) && pass.requested.containsKey(entry.vm())) {
            return Restarts.decide(pass, entry).orElseThrow();
        }
        String why = pass.facts.missingConfirmation(entry).orElse("Quorumfence is disabled");
        return new Decision.StayDown(
                VmStatus.of(entry, VmStatus.Phase.BLOCKED, RecoveryRefusal.CELL_DISABLED.code(), why));
    }

    private static Rule when(BiPredicate<Pass, VmEntry> applies, Decision decision) {
        return (pass, entry) -> applies.test(pass, entry) ? Optional.of(decision) : Optional.empty();
    }
}
