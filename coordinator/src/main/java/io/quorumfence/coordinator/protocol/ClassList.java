package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/vms/classes}: the VMs of another class than protected, which {@code qf vms} shows operators. */
public record ClassList(List<CellClasses> cells) {

    /**
     * The classes in one cell.
     *
     * @param known whether some agent has shown the cell record
     * @param bestEffort null from a coordinator of the first release
     */
    public record CellClasses(
            String cell,
            boolean known,
            List<Unprotected> notProtected,
            @Nullable List<BestEffort> bestEffort) {}

    /**
     * A VM of class ignore or leaving.
     *
     * @param awaited hosts that have yet to see that it is protected again
     */
    public record Unprotected(
            String vm,
            @JsonInclude(NON_NULL) @Nullable String vmName,
            @JsonProperty("class") String vmClass,
            String by,
            String why,
            List<String> awaited) {}

    public record BestEffort(
            String vm, @JsonInclude(NON_NULL) @Nullable String vmName, String host) {}
}
