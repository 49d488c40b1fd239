package io.quorumfence.coordinator.protocol;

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
     * @param agentless null from a coordinator of release 0.6
     */
    @JsonInclude(NON_NULL)
    public record CellStop(
            String cell,
            String state,
            long remainingMs,
            List<String> running,
            List<String> missed,
            @Nullable List<Agentless> agentless) {}

    /** A host that the order is for, and whose stand-in speaks for it. */
    public record Agentless(String host, String bootId, List<Guest> guests) {}

    /** @param askInMs until its turn to shut down */
    public record Guest(String vm, String name, long askInMs) {}
}
