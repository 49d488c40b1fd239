package io.quorumfence.coordinator.protocol;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One row of {@code GET /v1/events}.
 *
 * @param kind such as host-down, fenced, allow or vm-moved; openapi.yaml lists them
 * @param host for an event of a VM, its last host
 * @param code of a verdict
 * @param destination of a start request
 * @param vmName absent if this coordinator does not know it
 * @param incident the id of the incident that it belongs to; absent in the events of earlier releases
 */
public record Event(
        String id,
        long atMs,
        @Nullable String cell,
        String kind,
        String host,
        @Nullable String vm,
        String text,
        @Nullable String code,
        @Nullable String destination,
        @JsonInclude(NON_NULL) @Nullable String wouldChange,
        List<Observation> evidence,
        @JsonInclude(NON_NULL) @Nullable String vmName,
        @JsonInclude(NON_NULL) @Nullable String incident) {

    /** {@code GET /v1/events}, newest first. */
    public record Events(List<Event> events) {}
}
