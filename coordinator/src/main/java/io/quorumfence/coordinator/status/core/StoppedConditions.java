package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.intent.TrackedIntent;
import io.quorumfence.coordinator.recovery.core.plan.StoredDoubt;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.StoredVm;
import io.quorumfence.model.recovery.VmIntent;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The conditions of stopped VMs. There may be thousands, so they are in no picture and are made on request. */
public final class StoppedConditions {
    private StoppedConditions() {}

    /** By host and name. */
    public static List<VmCondition> all(Planner planner, CellPicture picture) {
        return planner.catalog().stopped().stream()
                .filter(vm -> !picture.vms().containsKey(vm))
                .flatMap(vm -> of(planner, vm).stream())
                .sorted(Comparator.comparing(VmCondition::host).thenComparing(VmCondition::name))
                .toList();
    }

    /** Empty unless the catalog has the VM as stopped and defined. */
    public static Optional<VmCondition> of(Planner planner, VmId vm) {
        List<StoredVm.Copy> latest = planner.catalog().latestCopies(vm);
        if (latest.isEmpty()) {
            return Optional.empty();
        }
        StoredVm.Copy copy = latest.get(0);
        VmReasons.Why why = StoredDoubt.differing(vm, latest)
                .or(() -> StoredDoubt.held(planner.catalog(), vm, copy))
                .map(doubt -> new VmReasons.Why(doubt.code(), doubt.reason(), doubt.nextStep()))
                .or(() -> planner.recentIntent(vm).flatMap(StoppedConditions::of))
                .orElse(VmReasons.NONE);
        return Optional.of(new VmCondition(
                vm.toString(),
                copy.profile().name(),
                VmState.STOPPED,
                copy.host().value(),
                null,
                why.code(),
                why.reason(),
                why.nextStep(),
                List.of()));
    }

    private static Optional<VmReasons.Why> of(TrackedIntent request) {
        if (request.intent().goal() != VmIntent.Goal.START) {
            return Optional.empty();
        }
        if (request.outcome().isEmpty()) {
            return Optional.of(why(RecoveryRefusal.STARTING, "An operator is starting it: " + request.progress()));
        }
        return request.outcome()
                .filter(outcome -> RecoveryRefusal.NOT_STARTED.is(outcome.code()))
                .map(outcome -> why(RecoveryRefusal.NOT_STARTED, "Its last start failed: " + outcome.detail()));
    }

    private static VmReasons.Why why(RecoveryRefusal code, String text) {
        return new VmReasons.Why(code.code(), Phrases.ended(text), code.remedy());
    }
}
