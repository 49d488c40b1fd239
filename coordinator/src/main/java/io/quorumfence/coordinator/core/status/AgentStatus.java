package io.quorumfence.coordinator.core.status;

import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Redundancy;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One agent's answer to {@code GET /v1/status}. Ages are milliseconds on the agent's own clock when it answered.
 *
 * @param counter the agent's incarnation counter, 0 before it has one
 * @param record the newest cell record the agent has read; null before its first read
 */
public record AgentStatus(
        CellId cell,
        HostId host,
        long counter,
        UUID bootId,
        AgentPhase phase,
        Lease lease,
        @Nullable HostTerms terms,
        Keeper keeper,
        List<StorageLane> storages,
        List<HostView> hosts,
        OwnVms own,
        @Nullable RecordView record,
        Cluster cluster,
        List<Alert> alerts,
        boolean shuttingDown,
        @Nullable String version,
        List<Redundancy> redundancy) {
    public AgentStatus {
        storages = List.copyOf(storages);
        hosts = List.copyOf(hosts);
        alerts = List.copyOf(alerts);
        redundancy = List.copyOf(redundancy);
    }

    /** What this agent sees of another host. */
    public Optional<HostView> viewOf(HostId other) {
        return hosts.stream()
                .filter(view -> view.host().equals(other) && !view.self())
                .findFirst();
    }

    /** Whether the agent may carry work for the cell: joined, with a live lease, not latched. */
    public boolean isFit() {
        return phase == AgentPhase.JOINED && lease.live() && !keeper.latched();
    }

    /** False once the agent alerts that too few quorum storages answer it. It then cannot change the cell record. */
    public boolean hasStorageMajority() {
        return alerts.stream().noneMatch(alert -> AlertCode.STORAGE_MAJORITY_LOST.is(alert.code()));
    }

    /** The VMs whose disks have been unusable on this host for {@code lostAfter}, and still are. */
    public Set<VmId> vmsWithoutStorage() {
        return alerts.stream()
                .filter(alert -> AlertCode.VMS_WITHOUT_STORAGE.is(alert.code()))
                .flatMap(alert -> alert.vms().stream())
                .collect(Collectors.toSet());
    }

    /** Whether an operator has disabled Quorumfence on this host. */
    public boolean isDisabled() {
        return alerts.stream().anyMatch(alert -> AlertCode.CELL_DISABLED.is(alert.code()));
    }

    /** The right to keep VMs running, as the host itself reckons it. */
    public record Lease(
            boolean live,
            long remainingMs,
            @Nullable Long storageRenewalAgeMs,
            @Nullable Long networkRenewalAgeMs,
            @Nullable Hold hold) {}

    /** A hold that the host has accepted. It protects the host's VMs to its end only once it is {@code inForce}. */
    public record Hold(long remainingMs, boolean inForce) {}

    /** The process that owns the watchdog. */
    public record Keeper(
            boolean alive, boolean watchdogOpen, @Nullable Long expiryInMs, boolean latched) {}

    /** One quorum storage as this host reaches it. */
    public record StorageLane(
            String id,
            String state,
            @Nullable Long lastOkAgeMs,
            @Nullable Long lastLatencyMs,
            String detail) {}

    /** The Hazelcast cluster: hints only. {@code locksHeld} names the suspects whose fencing lock this host holds. */
    public record Cluster(int members, String state, List<String> hosts, List<HostId> locksHeld) {
        public Cluster {
            hosts = List.copyOf(hosts);
            locksHeld = List.copyOf(locksHeld);
        }

        public Cluster(int members, String state) {
            this(members, state, List.of(), List.of());
        }
    }

    /**
     * Something an operator should know.
     *
     * @param host the host that it concerns; null if the agent does not say
     * @param vms the VMs that it concerns
     */
    public record Alert(
            String code,
            String text,
            long sinceMs,
            @Nullable HostId host,
            List<VmId> vms) {
        public Alert {
            vms = List.copyOf(vms);
        }
    }
}
