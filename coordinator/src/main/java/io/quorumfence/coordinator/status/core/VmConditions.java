package io.quorumfence.coordinator.status.core;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.AgentReport;
import io.quorumfence.coordinator.cell.core.AgentStatus;
import io.quorumfence.coordinator.cell.core.CellState;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.cell.core.VmRefs;
import io.quorumfence.coordinator.cloudstack.core.CloudStatus;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.message.VmNames;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.StatusMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The one derivation of each VM's state, from the hosts' lists, their heartbeats and the planner's statuses. */
public final class VmConditions {
    private static final Set<String> GUEST_RUNS = Set.of("running", "blocked", "listed", "unknown", "shutting-down");
    private static final Set<String> LEFT_ALONE = Set.of(
            ApiRefusal.RECOVERY_OFF.code(),
            RecoveryRefusal.RESTART_OFF.code(),
            RecoveryRefusal.MODE_MANUAL.code(),
            RecoveryRefusal.CELL_SHUTDOWN.code(),
            RecoveryRefusal.CELL_OFF.code(),
            RecoveryRefusal.MAINTENANCE_STOP.code(),
            RecoveryRefusal.CLOUD_NO_HA.code(),
            StartRefusal.VM_NOT_PROTECTED.code());

    /**
     * Where a VM is, or was last.
     *
     * @param libvirtState null unless the host lists it now
     * @param incoming another host that lists it while it does not run there
     */
    private record Place(
            HostId host,
            @Nullable String libvirtState,
            @Nullable HostId incoming) {}

    private final CellView view;
    private final Optional<Planner> recovery;
    private final Map<VmId, CloudStatus> inCloud;
    private final VmNames names;
    private final VmReasons reasons;
    private final Map<VmId, VmStatus> statuses = new HashMap<>();
    private final Map<String, List<Alert>> alerts = new HashMap<>();
    private final Map<String, List<Alert>> ofHosts = new HashMap<>();
    private final Map<VmId, HostId> permitted = new HashMap<>();
    /** After a blackout, the catalog of the hosts that have returned may not know that a VM had moved there. */
    private final Map<VmId, HostAssessment> onUnfenced = new HashMap<>();

    private Set<HostId> failed = Set.of();
    private Map<VmId, HostId> awaited = Map.of();

    VmConditions(
            CellView view,
            Optional<Planner> recovery,
            Map<VmId, CloudStatus> inCloud,
            VmNames names,
            VmReasons reasons,
            List<Alert> raised) {
        this.view = view;
        this.recovery = recovery;
        this.inCloud = inCloud;
        this.names = names;
        this.reasons = reasons;
        recovery.ifPresent(planner -> planner.statuses().forEach(status -> statuses.put(status.vm(), status)));
        for (Alert alert : raised) {
            if (alert.host() != null && alert.vms().isEmpty()) {
                ofHosts.computeIfAbsent(alert.host(), host -> new ArrayList<>()).add(alert);
            }
            for (VmRef vm : alert.vms()) {
                alerts.computeIfAbsent(vm.vm(), id -> new ArrayList<>())
                        .add(new Alert(
                                alert.code(),
                                alert.severity(),
                                alert.text(),
                                alert.nextStep(),
                                alert.host(),
                                List.of(vm),
                                alert.raisedBy()));
            }
        }
        view.record().stream()
                .flatMap(record -> record.permits().stream())
                .filter(permit -> permit.stage() != PermitStage.ENDED)
                .filter(permit -> !view.assessment(permit.destination()).state().hasFailed())
                .forEach(permit -> permitted.put(permit.vm(), permit.destination()));
    }

    /** What the states depend on. While a host is not up or a VM migrates, that is the whole view. */
    static List<?> inputs(CellView view, Optional<Planner> recovery) {
        List<VmStatus> statuses = recovery.map(Planner::statuses).orElse(List.of());
        boolean isCalm = view.assessments().stream()
                        .allMatch(host -> !host.belongs() || (host.state() == HostState.UP && host.answers()))
                && statuses.stream().noneMatch(vm -> vm.phase() == VmStatus.Phase.MIGRATING);
        return List.of(
                isCalm ? Optional.empty() : view,
                view.record(),
                view.isDisabled(),
                view.assessments().stream()
                        .map(host -> host.own().map(AgentStatus::own))
                        .toList(),
                statuses,
                recovery.map(planner -> List.of(planner.catalog().sequence(), planner.isCurrent())));
    }

    static boolean restarts(Planner planner) {
        return planner.settings().mode() == RecoverySettings.Mode.RESTART;
    }

    /** Whether the VM is down because recovery was told not to restart it. */
    public static boolean isLeftAlone(VmCondition vm) {
        return LEFT_ALONE.contains(vm.code());
    }

    /** Whether somebody has chosen that this VM stays down. Without restarts, it waits for an operator or a cloud. */
    static boolean isDownByChoice(VmCondition vm) {
        return isLeftAlone(vm) && !ApiRefusal.RECOVERY_OFF.is(vm.code()) && !RecoveryRefusal.MODE_MANUAL.is(vm.code());
    }

    static boolean cameBackPaused(VmCondition vm) {
        return vm.state() == VmState.PAUSED && RecoveryRefusal.RESTARTED_PAUSED.is(vm.code());
    }

    /** The VMs in the newest heartbeat that a peer has read. */
    static List<VmId> inHeartbeats(HostAssessment host) {
        return host.views().stream()
                .map(CellView.ObserverView::view)
                .min(Comparator.comparingLong(seen -> Objects.requireNonNullElse(seen.storageAgeMs(), Long.MAX_VALUE)))
                .map(seen -> seen.vms().vms())
                .orElse(List.of());
    }

    /**
     * @param lost the VMs that each failed host had
     * @param notRunSince those that have not run since, with that host
     */
    Map<VmId, VmCondition> all(Map<HostId, Set<VmId>> lost, Map<VmId, HostId> notRunSince) {
        failed = lost.keySet();
        awaited = notRunSince;
        view.assessments().stream()
                .filter(host -> host.state() == HostState.SUSPECTED || host.state() == HostState.FENCING)
                .forEach(host -> inHeartbeats(host).forEach(vm -> onUnfenced.put(vm, host)));
        Map<VmId, Place> places = new HashMap<>();
        List<HostAssessment> silent = new ArrayList<>();
        for (HostAssessment host : view.assessments()) {
            // One lost poll does not unsay a list, unless other evidence says that the host is gone.
            if (host.own().isPresent() && (host.answers() || !host.state().hasFailed())) {
                host.own()
                        .get()
                        .own()
                        .vms()
                        .forEach(vm ->
                                places.merge(vm.vm(), new Place(host.host(), vm.state(), null), VmConditions::both));
            } else if (host.belongs() && !lost.containsKey(host.host())) {
                silent.add(host);
            }
        }
        // Only this coordinator misses such a host. Its heartbeat shows the VMs that another has restarted there.
        silent.forEach(host -> inHeartbeats(host).stream()
                .filter(vm -> host.state() == HostState.UNREACHABLE && !host.isUnheard())
                .filter(vm -> lost.values().stream().anyMatch(vms -> vms.contains(vm)))
                .forEach(vm -> places.putIfAbsent(vm, new Place(host.host(), "running", null))));
        statuses.forEach((vm, status) -> places.putIfAbsent(vm, new Place(status.host(), null, null)));
        silent.forEach(host -> remember(host.host(), lastListed(host), places));
        lost.forEach((host, vms) -> {
            if (view.assessment(host).state().hasFailed()
                    || !view.assessment(host).isFit()) {
                remember(host, vms, places);
            }
        });
        view.assessments().forEach(host -> remember(host.host(), withoutStorage(host), places));
        inCloud.values().stream()
                .filter(vm -> vm.isAwaited() && view.hosts().contains(vm.host()))
                .forEach(vm -> places.putIfAbsent(vm.vm(), new Place(vm.host(), null, null)));
        List<Map.Entry<VmId, VmCondition>> found = new ArrayList<>();
        places.forEach((vm, place) -> of(vm, place).ifPresent(condition -> found.add(Map.entry(vm, condition))));
        found.sort(Map.Entry.comparingByValue(Comparator.comparing(VmCondition::host)
                .thenComparing(VmCondition::name)
                .thenComparing(VmCondition::vm)));
        Map<VmId, VmCondition> sorted = new LinkedHashMap<>();
        found.forEach(vm -> sorted.put(vm.getKey(), vm.getValue()));
        return sorted;
    }

    /** The agent stops such a VM. Recovery has that in its catalog, but a cloud may notice it only minutes later. */
    private Set<VmId> withoutStorage(HostAssessment host) {
        return host.own()
                .filter(any -> recovery.isEmpty() && host.answers())
                .map(AgentStatus::vmsWithoutStorage)
                .orElse(Set.of());
    }

    private static Place both(Place first, Place second) {
        return "running".equals(second.libvirtState()) && !"running".equals(first.libvirtState())
                ? new Place(second.host(), second.libvirtState(), first.host())
                : new Place(first.host(), first.libvirtState(), second.host());
    }

    private List<VmId> lastListed(HostAssessment host) {
        AgentReport.Answered last = view.track(host.host()).lastAnswer();
        return Stream.concat(
                        inHeartbeats(host).stream(),
                        Stream.ofNullable(last)
                                .flatMap(answer -> answer.status().own().vms().stream())
                                .map(StatusMessage.Vm::vm))
                .toList();
    }

    /** A VM that has run on another host since is no longer this host's. */
    private void remember(HostId host, Collection<VmId> vms, Map<VmId, Place> places) {
        for (VmId vm : vms) {
            CellState.Sighting latest = view.state().lastKnown().get(vm);
            if (latest == null || latest.host().equals(host) || !latest.state().equals("running")) {
                places.putIfAbsent(vm, new Place(host, null, null));
            }
        }
    }

    private Optional<VmCondition> of(VmId vm, Place place) {
        VmRef ref = VmRefs.of(names, vm);
        VmStatus status = statuses.get(vm);
        Optional<VmEntry> entry = recovery.flatMap(planner -> planner.catalog().vm(vm));
        String libvirtState = place.libvirtState();
        boolean isStarting = status != null && status.phase() == VmStatus.Phase.STARTING;
        if (libvirtState != null && (!isStarting || libvirtState.equals("running"))) {
            return Optional.of(listed(ref, place, libvirtState, status));
        }
        if (entry.filter(known -> known.state() == VmEntry.State.STOPPED).isPresent()
                && (status == null || status.phase() != VmStatus.Phase.BLOCKED)) {
            return Optional.empty();
        }
        HostAssessment host = view.assessment(status == null ? place.host() : status.host());
        HostAssessment later = onUnfenced.getOrDefault(vm, host);
        if (!later.host().equals(host.host()) && entry.isPresent()) {
            return Optional.of(unlisted(ref, later, status));
        }
        boolean hasEnded = host.proof().isPresent()
                || host.hasEnded()
                || withoutStorage(host).contains(vm)
                // A restore of the host has lost the entry, so only the planner knows of this run.
                || (entry.isEmpty() && status != null && staysDown(status) && host.answers())
                || entry.filter(known -> known.state() != VmEntry.State.RUNNING || hasRebooted(known))
                        .isPresent();
        CloudStatus followed = inCloud.get(vm);
        if (followed != null && followed.host().equals(place.host()) && (hasEnded || followed.isAwaited())) {
            return inCloud(ref, followed);
        }
        return Optional.of(hasEnded ? ended(vm, ref, host, status) : unlisted(ref, host, status));
    }

    private Optional<VmCondition> inCloud(VmRef vm, CloudStatus followed) {
        RecoveryRefusal refusal = followed.refusal();
        VmReasons.Why why = refusal == null
                ? VmReasons.NONE
                : new VmReasons.Why(refusal.code(), followed.reason(), refusal.remedy());
        return switch (followed.phase()) {
            case RESTARTING -> Optional.of(condition(vm, VmState.RESTARTING, followed.host(), null, why));
            case BLOCKED, LEFT_ALONE -> Optional.of(condition(vm, VmState.DOWN, followed.host(), null, why));
            // CloudStack can show a start sooner than the host's list does.
            case RUNNING ->
                Optional.ofNullable(followed.runsOn())
                        .filter(host -> !view.assessment(host).state().hasFailed())
                        .map(host -> condition(vm, VmState.RUNNING, host, null, why));
            case STOPPED -> Optional.empty();
        };
    }

    private boolean hasRebooted(VmEntry entry) {
        return view.hasRebooted(entry.at().host())
                || view.record()
                        .flatMap(record -> record.host(entry.at().host()))
                        .map(RecordMessage.RecordHost::bootId)
                        .filter(bootId -> !bootId.equals(entry.at().bootId()))
                        .isPresent();
    }

    private VmCondition listed(VmRef vm, Place place, String libvirtState, @Nullable VmStatus status) {
        Optional<VmCondition> notRunning = despiteList(vm, place.host());
        if (notRunning.isPresent()) {
            return notRunning.get();
        }
        HostId destination =
                status != null && status.phase() == VmStatus.Phase.MIGRATING ? status.destination() : place.incoming();
        boolean hasTwoWriters = alerts.getOrDefault(vm.vm(), List.of()).stream()
                .anyMatch(alert -> AlertCode.TWO_WRITERS.is(alert.code()));
        if (destination != null && !destination.equals(place.host()) && !hasTwoWriters) {
            VmReasons.Why why = status == null ? VmReasons.NONE : reasons.whileMigrating(vm, status);
            return condition(vm, VmState.MIGRATING, place.host(), destination, why);
        }
        VmReasons.Why why =
                status != null && status.host().equals(place.host()) ? reasons.whileListed(vm, status) : VmReasons.NONE;
        if (view.isDisabled() && reasons.isDrained(place.host())) {
            why = VmReasons.DISABLED;
        }
        if (GUEST_RUNS.contains(libvirtState)) {
            return condition(vm, VmState.RUNNING, place.host(), null, why);
        }
        HostId lostWith = awaited.getOrDefault(VmId.of(vm.vm()), place.host());
        if (recovery.isEmpty() && !lostWith.equals(place.host())) {
            // libvirt lists a VM as paused until a cloud's start has ended.
            return condition(vm, VmState.RESTARTING, lostWith, place.host(), why);
        }
        boolean isExplained = !why.code().isEmpty() && !VmStatus.isAboutRisk(why.code());
        return condition(
                vm,
                VmState.PAUSED,
                place.host(),
                null,
                isExplained ? why : reasons.paused(vm, place.host(), libvirtState));
    }

    /** libvirt calls a VM running that cannot write, and a list that is incomplete repeats libvirt's last answer. */
    private Optional<VmCondition> despiteList(VmRef vm, HostId host) {
        List<Alert> ofVm = alerts.getOrDefault(vm.vm(), List.of());
        List<Alert> ofHost = ofHosts.getOrDefault(host.value(), List.of());
        if (ofVm.isEmpty() && ofHost.isEmpty()) {
            return Optional.empty();
        }
        Function<AlertCode, Optional<Alert>> raised = code -> Stream.concat(ofVm.stream(), ofHost.stream())
                .filter(alert -> code.is(alert.code()) && host.value().equals(alert.host()))
                .findFirst();
        return VmCondition.UNWRITABLE.stream()
                .flatMap(code -> raised.apply(code).stream())
                .findFirst()
                .map(alert -> new VmReasons.Why(alert.code(), alert.text(), alert.nextStep()))
                .map(why -> condition(vm, VmState.PAUSED, host, null, why))
                .or(() -> raised.apply(AlertCode.VM_LIST_INCOMPLETE)
                        .map(alert -> new VmReasons.Why("", alert.line(), alert.nextStep()))
                        .map(why -> condition(vm, VmState.UNKNOWN, host, null, why)));
    }

    /** No host lists it, and it is not proven to have stopped. */
    private VmCondition unlisted(VmRef vm, HostAssessment host, @Nullable VmStatus status) {
        if (host.state().hasFailed() || (host.state() == HostState.UNREACHABLE && failed.contains(host.host()))) {
            // Another coordinator may find a place on a host that this one does not reach.
            boolean isBlind = view.assessments().stream()
                    .anyMatch(other -> other.state() == HostState.UNREACHABLE && !failed.contains(other.host()));
            return status != null && staysDown(status)
                    ? condition(
                            vm, VmState.UNKNOWN, host.host(), null, isBlind ? VmReasons.NONE : reasons.of(vm, status))
                    : condition(vm, VmState.WAITING, host.host(), destination(status), VmReasons.NONE);
        }
        // The catalog shows a start sooner than the host's list does.
        boolean runs = host.own().isPresent()
                && status != null
                && recovery.filter(Planner::isCurrent).isPresent();
        return despiteList(vm, host.host())
                .filter(any -> runs)
                .orElseGet(() ->
                        condition(vm, runs ? VmState.RUNNING : VmState.UNKNOWN, host.host(), null, VmReasons.NONE));
    }

    private VmCondition ended(VmId id, VmRef vm, HostAssessment host, @Nullable VmStatus status) {
        if (view.record().flatMap(record -> record.exempt(id)).isPresent()) {
            VmState state = host.answers() ? VmState.DOWN : VmState.UNKNOWN;
            return condition(vm, state, host.host(), null, VmReasons.notProtected(host.host()));
        }
        if (status != null
                && (staysDown(status)
                        || RecoveryRefusal.CELL_POWERING_DOWN.is(status.code())
                        || RecoveryRefusal.CELL_OFF.is(status.code())
                        || RecoveryRefusal.CELL_SHUTDOWN.is(status.code()))) {
            return condition(vm, VmState.DOWN, host.host(), null, reasons.of(vm, status));
        }
        if (recovery.filter(VmConditions::restarts).isPresent()) {
            Planner planner = recovery.get();
            if (status == null
                    && planner.isCurrent()
                    && planner.catalog().vm(id).isEmpty()) {
                return condition(vm, VmState.DOWN, host.host(), null, VmReasons.undefined(vm, host.host()));
            }
            VmReasons.Why why = status == null ? VmReasons.NONE : reasons.whileRestarting(vm, status);
            return condition(vm, VmState.RESTARTING, host.host(), destination(status), why);
        }
        HostId destination = permitted.get(id);
        return destination == null
                ? condition(vm, VmState.DOWN, host.host(), null, VmReasons.NOT_RECOVERED)
                : condition(vm, VmState.RESTARTING, host.host(), destination, VmReasons.NONE);
    }

    static boolean staysDown(VmStatus status) {
        return status.phase() == VmStatus.Phase.BLOCKED
                || status.phase() == VmStatus.Phase.HELD
                || status.phase() == VmStatus.Phase.LEFT_ALONE;
    }

    private static @Nullable HostId destination(@Nullable VmStatus status) {
        return status == null ? null : status.destination();
    }

    private VmCondition condition(
            VmRef vm, VmState state, HostId host, @Nullable HostId destination, VmReasons.Why why) {
        return new VmCondition(
                vm.vm(),
                vm.name(),
                state,
                host.value(),
                Objects.toString(destination, null),
                why.code(),
                why.reason().isEmpty() ? "" : names.in(why.reason()),
                why.nextStep(),
                alerts.getOrDefault(vm.vm(), List.of()));
    }
}
