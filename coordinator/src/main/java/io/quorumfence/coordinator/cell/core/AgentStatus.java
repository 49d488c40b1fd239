package io.quorumfence.coordinator.cell.core;

import io.quorumfence.model.CellId;
import io.quorumfence.model.FenceCause;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Redundancy;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One agent's {@link StatusMessage}, checked and with the lists from its parts. Ages are milliseconds on the agent's
 * own clock when it answered.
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
        StatusMessage.Lease lease,
        StatusMessage.@Nullable Terms terms,
        StatusMessage.Keeper keeper,
        List<StatusMessage.Storage> storages,
        List<HostView> hosts,
        OwnVms own,
        @Nullable RecordMessage record,
        StatusMessage.@Nullable Cluster cluster,
        List<Alert> alerts,
        boolean shuttingDown,
        @Nullable String version,
        List<Redundancy> redundancy,
        List<FenceCause> causes) {
    public AgentStatus {
        storages = List.copyOf(storages);
        hosts = List.copyOf(hosts);
        alerts = List.copyOf(alerts);
        redundancy = List.copyOf(redundancy);
        causes = List.copyOf(causes);
    }

    /** What this agent sees of another host. */
    public Optional<HostView> viewOf(HostId other) {
        return hosts.stream().filter(view -> view.host().equals(other)).findFirst();
    }

    /** Whether the agent may carry work for the cell: joined, with a live lease, not latched. */
    public boolean isFit() {
        return phase == AgentPhase.JOINED && lease.live() && !keeper.latched();
    }

    /** Whether its lease has expired for good, so that it fences itself. */
    public boolean hasLostLease() {
        return phase == AgentPhase.LATCHED || keeper.latched();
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

    /** Whether the agent only reports what it would do. That holds for a disabled one too. */
    public boolean isInShadowMode() {
        return terms != null && terms.action().equals(SelfFenceAction.SHADOW.word());
    }

    /** Whether an operator has disabled Quorumfence on this host. */
    public boolean isDisabled() {
        return alerts.stream().anyMatch(alert -> AlertCode.CELL_DISABLED.is(alert.code()));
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
