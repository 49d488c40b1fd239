package io.quorumfence.coordinator.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A host's failure or shutdown in the history, with its outcome.
 *
 * @param id as in {@link Incident#id}; for an incident of an earlier release, that of its host-down event
 * @param atMs when the host was last seen, or else {@code sinceMs}
 * @param sinceMs the time of its first event
 * @param backMs when the host was back; null until then
 * @param untilMs the time of its last event; null while the host is away
 * @param planned the host was shut down in order, or had been emptied by a drain
 * @param restarted how many of its VMs ran again
 * @param down how many have not been seen running since
 * @param vms all of these, the longest outage first
 * @param title as in {@link Incident#title}
 */
public record IncidentSummary(
        String id,
        String host,
        long atMs,
        long sinceMs,
        @Nullable Long backMs,
        @Nullable Long untilMs,
        boolean planned,
        int restarted,
        int down,
        String outcome,
        String title,
        List<AffectedVm> vms) {
    /**
     * A VM that the incident has stopped.
     *
     * @param vm its UUID
     * @param downMs from {@code atMs} until it ran again; null if it has not been seen running since
     */
    public record AffectedVm(String vm, @Nullable Long downMs) {}

    /** {@code GET /v1/incidents}, newest first. */
    public record IncidentList(List<IncidentSummary> incidents) {}
}
