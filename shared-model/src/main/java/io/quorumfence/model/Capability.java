package io.quorumfence.model;

import java.util.List;
import java.util.stream.Stream;

/**
 * What an agent announces in each recovery report, by names that never change. A coordinator of 0.6 sends no order that
 * needs a missing name. Add a row for each new field or call that an agent of 0.6 would refuse.
 */
public enum Capability {
    GATE,
    RECOVERY,
    HOLD,
    MACHINE_CHECKS,
    FENCE_ORDER,
    MEMORY_LIMIT,
    REPLICA_CHECKS,
    VM_ORIGINS,
    SUPERVISED_MIGRATION,
    INVENTORY,
    DEVICE_TRUST,
    STOPS,
    UNKNOWN_FIELDS,
    INTENTS,
    /** {@code RecoveryCalls.STARTS} and {@code LEAD}. */
    START_LISTS;

    public static List<String> announced() {
        return Stream.of(values()).map(Capability::name).toList();
    }
}
