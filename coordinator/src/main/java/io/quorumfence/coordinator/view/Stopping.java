package io.quorumfence.coordinator.view;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bodies and answers of the routes that stop a VM or the cell. */
public final class Stopping {
    private Stopping() {}

    /** @param deadline the time that guests have, such as 5m */
    @JsonInclude(NON_NULL)
    public record TimedRequest(
            @Nullable String by,
            @Nullable String why,
            @Nullable String deadline) {}

    @JsonInclude(NON_NULL)
    public record PlainRequest(
            @Nullable String by, @Nullable String why) {}

    /** @param state stopping or stopped */
    public record VmStop(String vm, String name, String host, String state) {}

    /**
     * How far a shutdown of the cell has come.
     *
     * @param state none, stopping-guests, powering-off, off or cancelled
     * @param remainingMs until the remaining guests are stopped by force
     * @param running the names of the VMs that still run
     * @param missed the hosts that are not known to power off; after a cancellation, those that may still do so
     */
    public record CellStop(String cell, String state, long remainingMs, List<String> running, List<String> missed) {}
}
