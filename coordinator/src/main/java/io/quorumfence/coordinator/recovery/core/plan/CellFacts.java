package io.quorumfence.coordinator.recovery.core.plan;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.DiskAlerts;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ShutdownProof;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the planner takes from the agents' statuses and the cell record.
 *
 * @param permits open permits that keep a VM from starting elsewhere, oldest first
 * @param newestPermit the highest permit id that the record shows
 * @param ignored VMs of class ignore, and those of {@code returning}
 * @param returning VMs that are protected again as soon as every host knows it
 * @param removed hosts that have left the cell; they stay in {@code hosts} for the VMs that last ran there
 * @param onHold a host that answers is on hold, so links and storages are expected to fail and return
 * @param cellOrder the latest order to shut the cell down that the proof of a member that is off names; 0 for none
 * @param storageStalled no agent that answers reaches a majority of the storages
 * @param disabled an agent that answers has an operator's order to disable Quorumfence
 */
public record CellFacts(
        Map<HostId, Host> hosts,
        List<PermitView> permits,
        long newestPermit,
        Set<VmId> ignored,
        long storageLatencyMs,
        Set<HostId> removed,
        boolean onHold,
        Set<VmId> returning,
        long cellOrder,
        boolean storageStalled,
        boolean disabled) {

    /** What a {@link HostAssessment} means for placement. */
    public enum Health {
        FIT,
        UNFIT,
        SUSPECTED,
        GONE
    }

    /**
     * One host.
     *
     * @param bootId of its newest incarnation in the record
     * @param answers whether its agent answers
     * @param vms by its own list if it answers, else by its last heartbeat
     * @param lacksStorage whether it has lost the storage majority while another host has one
     * @param disks what its disk watch reports
     * @param listsAll false while its agent answers with an incomplete list
     * @param hasRebooted its agent answers from another boot than {@code bootId}, so it has not joined yet
     */
    public record Host(
            Health health,
            @Nullable UUID bootId,
            boolean answers,
            Set<VmId> vms,
            boolean lacksStorage,
            DiskAlerts disks,
            boolean listsAll,
            boolean hasRebooted) {

        /** A host whose storage works. */
        public Host(Health health, @Nullable UUID bootId, boolean answers, Set<VmId> vms) {
            this(health, bootId, answers, vms, false, DiskAlerts.NONE, true, false);
        }

        private Host without(Set<VmId> ended) {
            Set<VmId> left = vms.stream().filter(vm -> !ended.contains(vm)).collect(Collectors.toSet());
            return new Host(health, bootId, answers, left, lacksStorage, disks, listsAll, hasRebooted);
        }
    }

    /** Empty while no agent shows the record. */
    public static Optional<CellFacts> of(CellView view) {
        return view.record().map(record -> {
            Map<HostId, Host> hosts = new TreeMap<>();
            view.hosts().forEach(host -> hosts.put(host, host(host, view, record)));
            return new CellFacts(
                    new LinkedHashMap<>(hosts),
                    record.permits().stream()
                            .filter(record::binds)
                            .sorted(Comparator.comparingLong(PermitView::id))
                            .toList(),
                    record.permits().stream().mapToLong(PermitView::id).max().orElse(0),
                    record.exemptions().stream().map(RecordMessage.Exempt::vm).collect(Collectors.toSet()),
                    latencyMs(view),
                    hosts.keySet().stream().filter(record::isOut).collect(Collectors.toSet()),
                    view.hosts().stream()
                            .flatMap(host -> view.recent(host).stream())
                            .anyMatch(status -> status.lease().hold() != null),
                    record.exemptions().stream()
                            .filter(one -> !one.vmClass().equals("ignore"))
                            .map(RecordMessage.Exempt::vm)
                            .collect(Collectors.toSet()),
                    view.assessments().stream()
                            .flatMap(host -> host.proof().stream())
                            .mapToLong(proof -> ShutdownProof.cellOrder(proof.evidenceText()))
                            .max()
                            .orElse(0),
                    view.isStorageStalled(),
                    view.isDisabled());
        });
    }

    public Host host(HostId host) {
        return hosts.getOrDefault(host, new Host(Health.UNFIT, null, false, Set.of()));
    }

    public List<HostId> having(Health health) {
        return hosts.keySet().stream()
                .filter(host -> host(host).health() == health)
                .toList();
    }

    /** The same cell after the loss of a host, which also ends the copies that its migrations have begun elsewhere. */
    public CellFacts without(HostId lost) {
        Map<HostId, Host> left = new LinkedHashMap<>(hosts);
        Set<VmId> ended = host(lost).vms();
        left.replaceAll((id, host) -> Collections.disjoint(host.vms(), ended) ? host : host.without(ended));
        left.put(
                lost,
                new Host(Health.GONE, host(lost).bootId(), false, host(lost).vms()));
        return new CellFacts(
                left,
                List.of(),
                newestPermit,
                ignored,
                storageLatencyMs,
                removed,
                onHold,
                returning,
                cellOrder,
                storageStalled,
                disabled);
    }

    /** The latency differs in each status, and counts only from this limit on. */
    public CellFacts withoutLatencyBelow(long limitMs) {
        return new CellFacts(
                new LinkedHashMap<>(hosts),
                List.copyOf(permits),
                newestPermit,
                Set.copyOf(ignored),
                storageLatencyMs < limitMs ? 0 : storageLatencyMs,
                Set.copyOf(removed),
                onHold,
                returning,
                cellOrder,
                storageStalled,
                disabled);
    }

    public boolean isCalm(RecoverySettings settings) {
        return storageLatencyMs < settings.slowStorage().toMillis()
                && permits.stream().noneMatch(permit -> permit.stage() == PermitStage.GRANTED)
                && hosts.values().stream()
                        .allMatch(host -> host.disks().troubled().isEmpty());
    }

    /** Whether the VM is down, or its host is suspected. */
    public boolean mayBeDown(VmEntry entry) {
        return isDown(entry) || host(entry.at().host()).health() == Health.SUSPECTED;
    }

    /** What an operator must do first, if the VM's last host is silent in a disabled cell. */
    public Optional<String> missingConfirmation(VmEntry entry) {
        HostId last = entry.at().host();
        return disabled && host(last).health() == Health.SUSPECTED
                ? Optional.of("Quorumfence is disabled, so no host fences " + last + ", where the VM may still run."
                        + " First make sure that " + last + " is powered off, and run qf host confirm-dead " + last
                        + " --why TEXT")
                : Optional.empty();
    }

    /** Whether the VM has ended although its owner did not stop it. */
    public boolean isDown(VmEntry entry) {
        Host last = host(entry.at().host());
        boolean ended = switch (entry.state()) {
            case RUNNING ->
                last.health() == Health.GONE
                        || (last.bootId() != null
                                && !last.bootId().equals(entry.at().bootId()));
            case VANISHED, LOST, CRASHED -> true;
            case STOPPED -> false;
        };
        return ended && !isListed(entry.vm());
    }

    /** Whether a host that answers has the VM. */
    public boolean isListed(VmId vm) {
        return hosts.values().stream()
                .anyMatch(host -> host.answers()
                        && host.health() != Health.GONE
                        && host.vms().contains(vm));
    }

    private static Host host(HostId host, CellView view, RecordMessage record) {
        Optional<AgentStatus> own = view.recent(host);
        Stream<VmId> vms = own.isPresent()
                ? own.get().own().vms().stream().map(StatusMessage.Vm::vm)
                : view.viewsOf(host).stream().flatMap(seen -> seen.view().vms().vms().stream());
        return new Host(
                health(view.assessment(host)),
                record.host(host).map(RecordMessage.RecordHost::bootId).orElse(null),
                own.isPresent(),
                vms.collect(Collectors.toSet()),
                view.writerInsteadOf(host).isPresent(),
                own.map(DiskAlerts::of).orElse(DiskAlerts.NONE),
                own.map(status -> status.own().complete()).orElse(true),
                view.hasRebooted(host));
    }

    private static Health health(HostAssessment host) {
        if (host.proof().isPresent()) {
            return Health.GONE;
        }
        if (host.isSilent() || (!host.answers() && host.claim().isPresent())) {
            return Health.SUSPECTED;
        }
        return host.takesVms() ? Health.FIT : Health.UNFIT;
    }

    /** Of the slowest storage, by the median over the hosts: one bad path is not an overloaded storage. */
    private static long latencyMs(CellView view) {
        Map<String, List<Long>> byStorage = new HashMap<>();
        view.hosts().stream()
                .flatMap(host -> view.recent(host).stream())
                .flatMap(status -> status.storages().stream())
                .forEach(worker -> {
                    Long latencyMs = worker.lastLatencyMs();
                    if (latencyMs != null && worker.detail().isEmpty()) {
                        byStorage
                                .computeIfAbsent(worker.id(), id -> new ArrayList<>())
                                .add(latencyMs);
                    }
                });
        return byStorage.values().stream()
                .mapToLong(all -> all.stream().sorted().toList().get((all.size() - 1) / 2))
                .max()
                .orElse(0);
    }
}
