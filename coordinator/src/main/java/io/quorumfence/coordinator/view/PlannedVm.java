package io.quorumfence.coordinator.view;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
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
    /** Whether it stays where it is until something changes. */
    public boolean isStuck() {
        return state.equals("blocked") || state.equals("held");
    }
}
