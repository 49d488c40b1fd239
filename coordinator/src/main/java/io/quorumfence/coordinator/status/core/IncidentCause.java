package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.gate.core.Evidence;
import io.quorumfence.coordinator.protocol.Observation;
import io.quorumfence.model.FenceCause;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Why a host went down, if it did not simply fall silent, and the advice that follows from that.
 *
 * @param kind as in {@link FenceCause}
 */
record IncidentCause(String kind, String detail) {
    private static final String STORED = "cause ";

    /** Only a host that lives can be proven in these ways. */
    private static final Set<String> OF_LIVING_HOSTS =
            Set.of(FencingMethod.PILL.code(), FencingMethod.SIBLING_SSH.code());

    /** A host that resets itself says why in its last answer. Its peers speak for one that has no agent. */
    static Optional<IncidentCause> find(HostAssessment host, long counter, CellView view) {
        List<AgentStatus> lastWords = view.state().agents().values().stream()
                .flatMap(track -> Stream.ofNullable(track.lastAnswer()))
                .map(answer -> answer.status())
                .toList();
        boolean hasLostLease = host.proof()
                        .filter(claim -> OF_LIVING_HOSTS.contains(String.valueOf(claim.rung())))
                        .isPresent()
                || lastWords.stream()
                        .anyMatch(own ->
                                own.host().equals(host.host()) && own.counter() == counter && own.hasLostLease());
        return lastWords.stream()
                .flatMap(status -> status.causes().stream())
                .filter(cause -> cause.host().equals(host.host()) && cause.counter() == counter)
                .map(cause -> new IncidentCause(cause.kind(), cause.detail()))
                .findFirst()
                .or(() -> Optional.of(new IncidentCause(FenceCause.LEASE_LOST, ""))
                        .filter(any -> hasLostLease));
    }

    /** How the history keeps it, as a part of the event that names the incident. */
    Evidence evidence(HostId host) {
        return Evidence.of(Evidence.COORDINATOR, host, STORED + kind + (detail.isEmpty() ? "" : ": " + detail));
    }

    static Optional<IncidentCause> stored(List<Observation> evidence) {
        return evidence.stream()
                .flatMap(seen -> Stream.ofNullable(seen.saw()))
                .filter(saw -> saw.startsWith(STORED))
                .map(saw -> saw.substring(STORED.length()).split(": ", 2))
                .map(parts -> new IncidentCause(parts[0], parts.length > 1 ? parts[1] : ""))
                .findFirst();
    }

    /** Every other cause ends the lease too, and so says more. */
    boolean isVague() {
        return kind.equals(FenceCause.LEASE_LOST);
    }

    /** Follows the name of the host. */
    String verb() {
        return switch (kind) {
            case FenceCause.ORDERED -> " was reset on the order of " + detail;
            case FenceCause.DISKS_HANG -> " reset itself for hanging disks";
            case FenceCause.NO_AGENT -> " lost its agent and its VMs";
            case FenceCause.LEASE_LOST -> " lost its lease";
            default -> " failed";
        };
    }

    /** What to do once the host is fenced. Empty for a cause that this release does not know. */
    Optional<String> advice(String host) {
        String repair = switch (kind) {
            case FenceCause.ORDERED -> "Repair the fault for which " + detail + " had " + host + " fenced.";
            case FenceCause.DISKS_HANG -> "Repair the path from " + host + " to the storage of its VMs.";
            case FenceCause.NO_AGENT ->
                "Find out why its agent ended, with journalctl -u quorumfence-agent on " + host + ".";
            case FenceCause.LEASE_LOST ->
                "Check the paths from " + host + " to the quorum storages and to the other hosts.";
            default -> "";
        };
        return Optional.of(repair + " It rejoins by itself.").filter(any -> !repair.isEmpty());
    }
}
