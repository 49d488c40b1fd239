package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorumfence.model.message.RecoveryRefusal;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the recovery planner does about one VM, or would do.
 *
 * @param state running, waiting, starting, migrating, blocked, held or left-alone
 */
@JsonInclude(NON_NULL)
public record PlannedVm(
        String vm,
        String name,
        String host,
        String state,
        String code,
        String detail,
        @Nullable String destination,
        @Nullable Long memoryMiB,
        @Nullable Policy policy) {
    /** Whether a drain shuts it down, or would, where it migrates other VMs. */
    public boolean shutsDownInDrain() {
        return Stream.of(
                        RecoveryRefusal.MAINTENANCE_RESTART,
                        RecoveryRefusal.MAINTENANCE_STOP,
                        RecoveryRefusal.GUEST_STOPPING)
                .anyMatch(why -> why.is(code));
    }

    /** Whether it stays where it is until something changes. */
    public boolean isStuck() {
        return state.equals("blocked") || state.equals("held");
    }
}
