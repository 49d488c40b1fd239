package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.CellAlerts;
import io.quorumfence.coordinator.cell.core.CellState;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.FailoverStatus;
import io.quorumfence.coordinator.cell.core.HostAssessment;
import io.quorumfence.coordinator.cell.core.Inputs;
import io.quorumfence.coordinator.cell.core.VmRefs;
import io.quorumfence.coordinator.cloudstack.core.CloudStatus;
import io.quorumfence.coordinator.history.core.CellEvent;
import io.quorumfence.coordinator.history.core.CellEvent.Kind;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.CellStatus;
import io.quorumfence.coordinator.protocol.CoordinatorCount;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.Failover;
import io.quorumfence.coordinator.protocol.Finding;
import io.quorumfence.coordinator.protocol.HostCondition;
import io.quorumfence.coordinator.protocol.HostState;
import io.quorumfence.coordinator.protocol.Incident;
import io.quorumfence.coordinator.protocol.RebootState;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmCounts;
import io.quorumfence.coordinator.protocol.Word;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.coordinator.recovery.core.Risks;
import io.quorumfence.coordinator.recovery.core.plan.ReturnStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.VmNames;
import io.quorumfence.model.recovery.Catalog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes the pictures of one cell. It remembers failed hosts and suspected second writers. One thread owns it. */
public final class CellConditions {
    /** The kinds of events that {@link #recall} wants. */
    public static final List<String> RECALLED = Stream.<Word>concat(
                    Stream.of(Kind.HOST_UP, Kind.PLANNED, Kind.FAILED), Stream.of(RebootState.values()))
            .map(Word::word)
            .toList();

    private static final int VMS_SHOWN_MAX = 200;

    private final LongUnaryOperator wallMs;
    private final IncidentTracker tracker;
    private final VmRuns runs;
    private final IntentEvents intents;
    private final StorageStall stall = new StorageStall();
    private final PlannedWork planned = new PlannedWork();
    private final TwoWriters writers = new TwoWriters();
    private final VmSurvey survey = new VmSurvey();
    private final HostDrains drains = new HostDrains();
    private final List<Supplier<List<Alert>>> included = new ArrayList<>();
    private final Inputs inputs = new Inputs();
    private Inputs.Stamp derived = Inputs.Stamp.NONE;
    private Map<VmId, VmCondition> vms = Map.of();

    /** @param wallMs converts the time of a view */
    public CellConditions(LongUnaryOperator wallMs) {
        this.wallMs = wallMs;
        tracker = new IncidentTracker(wallMs);
        runs = new VmRuns(tracker);
        intents = new IntentEvents(tracker);
    }

    /** What the pictures since the last call have found to have happened, oldest first. */
    public List<CellEvent> changes() {
        return Stream.concat(drains.takeChanges().stream(), tracker.takeChanges().stream())
                .toList();
    }

    /** Adds these alerts to each picture. */
    public void include(Supplier<List<Alert>> alerts) {
        included.add(alerts);
    }

    /**
     * Takes what the history knows and this process may have missed: the newest events of the {@link #RECALLED} kinds.
     */
    public void recall(List<Event> events) {
        Set<String> hosts = new HashSet<>();
        events.stream().sorted(Comparator.comparingLong(Event::atMs).reversed()).forEach(event -> {
            if (!planned.recall(event) && hosts.add(event.host())) {
                tracker.recall(event);
            }
        });
    }

    /** Whether the picture leaves out an agent's alert, because an incident or a stall explains it. */
    public static boolean isFolded(Alert alert, CellStatus status) {
        return StorageStall.mayExplain(alert)
                && status.alerts().stream()
                        .noneMatch(shown -> shown.code().equals(alert.code())
                                && (shown.host() == null || shown.host().equals(alert.host())));
    }

    /** The same with the VMs that the coordinator follows in CloudStack. */
    public CellPicture next(
            CellView view,
            Optional<Planner> recovery,
            Risks risks,
            CoordinatorCensus coordinators,
            List<CloudStatus> followed) {
        Map<VmId, CloudStatus> inCloud = followed.stream().collect(Collectors.toMap(CloudStatus::vm, vm -> vm));
        VmNames known = names(view.state(), recovery);
        VmNames names = vm -> known.of(vm)
                .or(() -> Optional.ofNullable(inCloud.get(vm))
                        .map(CloudStatus::name)
                        .filter(name -> !name.isEmpty()));
        FailoverStatus currentStatus = FailoverStatus.of(view);
        List<Alert> damage = writers.next(view, recovery, names);
        long nowMs = wallMs.applyAsLong(view.nowNs());
        Catalog catalog = recovery.map(Planner::catalog).orElseGet(Catalog::new);
        survey.next(view, recovery);
        List<Alert> raised = raised(view, damage, currentStatus, names, coordinators);
        Predicate<Alert> isShown = alert -> !AlertCode.FAILOVER_SUSPENDED.is(alert.code())
                && ((recovery.isEmpty() && followed.isEmpty()) || !CellAlerts.repeatsRecovery(alert.code()));
        tracker.open(view, host -> isDrained(host, recovery));
        VmReasons reasons = new VmReasons(view, recovery);
        List<Alert> shown = raised.stream().filter(isShown).toList();
        derive(view, recovery, inCloud, names, reasons, shown);
        raised.addAll(planned.overdue(view, tracker.all(), catalog, nowMs));
        recovery.flatMap(PlannedVms::ruleAlert).ifPresent(raised::add);
        recovery.ifPresent(planner -> planner.jobs().addAlerts(raised, view.nowNs()));
        stall.next(view, tracker.all(), raised, nowMs);
        List<Alert> alerts = AlertGroups.of(view, stall.without(raised)).stream()
                .filter(isShown)
                .toList();
        Map<HostId, HostCondition> hosts = hosts(view, recovery, vms.values(), alerts);
        boolean restarts = recovery.filter(VmConditions::restarts).isPresent();
        List<Incident> incidents = tracker.all().stream()
                .map(one -> Headlines.incident(one, view, vms, restarts, nowMs))
                .toList();
        recovery.ifPresent(planner -> drains.next(hosts, planner.catalog(), vms.values(), nowMs));
        Optional<String> shutdown = recovery.flatMap(planner -> Headlines.ofCellShutdown(planner, view));
        // A forecast outlasts the answers that it rests on, and only a VM that is there can be at risk.
        Risks present =
                risks.ofVms(vm -> !vms.containsKey(vm) || vms.get(vm).state().isPresent());
        CellAccount.Facts facts = new CellAccount.Facts(
                view,
                incidents,
                hosts.values().stream()
                        .filter(host -> host.state() != HostState.REMOVED)
                        .toList(),
                List.copyOf(vms.values()),
                alerts,
                remarks(alerts, shutdown),
                failover(coordinators.limit(byPlans(currentStatus, recovery, risks)), view),
                reasons.failoverStep(view, coordinators.limit(currentStatus).survives() > 0),
                PlannedVms.risks(present, reasons.riskStep(present.atRisk())));
        CellStatus status =
                status(facts, recovery, coordinators.count(currentStatus).orElse(null));
        return new CellPicture(view, status, hosts, vms, names, PlannedWork.stopped(catalog), shutdown);
    }

    /** What recovery has not checked counts as a risk. */
    private static FailoverStatus byPlans(FailoverStatus status, Optional<Planner> recovery, Risks risks) {
        if (recovery.isEmpty() && risks.equals(Risks.UNCHECKED)) {
            return status.limitedTo(0, "the coordinator has yet to check where CloudStack would restart the VMs");
        }
        FailoverStatus planned = status.limitedTo(risks.survives());
        return recovery.filter(planner -> !planner.hasForecast()).isPresent()
                ? planned.limitedTo(0, "recovery has yet to check where the VMs would restart")
                : planned;
    }

    private List<Finding> remarks(List<Alert> alerts, Optional<String> shutdown) {
        return Stream.of(
                        stall.finding(alerts),
                        shutdown.map(text -> Harm.CELL_SHUTDOWN.found(text, "")),
                        planned.progress().map(text -> Harm.REBOOTING.found(text, "")))
                .flatMap(Optional::stream)
                .toList();
    }

    private CellStatus status(
            CellAccount.Facts facts, Optional<Planner> recovery, @Nullable CoordinatorCount coordinators) {
        CellAccount account = CellAccount.of(facts);
        return new CellStatus(
                facts.view().cell().value(),
                account.verdict(),
                account.headline(),
                account.nextStep(),
                account.findings(),
                account.summary(),
                Headlines.outlook(facts.failover(), survey.onNetworkDisks()),
                facts.incidents(),
                VmCounts.of(facts.vms()),
                needingAttention(facts.vms()),
                facts.hosts(),
                facts.alerts(),
                facts.failover(),
                facts.risks(),
                coordinators,
                mode(recovery),
                recovery.map(PlannedVms::migrations).orElse(List.of()));
    }

    /** Renews the VMs' states, and their incidents and runs, unless nothing has changed. */
    private void derive(
            CellView view,
            Optional<Planner> recovery,
            Map<VmId, CloudStatus> inCloud,
            VmNames names,
            VmReasons reasons,
            List<Alert> shown) {
        recovery.ifPresent(planner -> intents.next(planner, wallMs.applyAsLong(view.nowNs()), view.nowNs()));
        int incidents = tracker.all().size();
        inputs.observe(List.of(VmConditions.inputs(view, recovery), inCloud, shown, incidents), view.nowNs());
        if (!inputs.isCurrent(derived) || incidents > 0 || !runs.isSettled()) {
            derived = inputs.stamp();
            vms = new VmConditions(view, recovery, inCloud, names, reasons, shown)
                    .all(tracker.vmsByHost(), tracker.awaitedVms());
            tracker.close(view, vms);
            runs.next(view, recovery, vms, wallMs.applyAsLong(view.nowNs()));
        }
    }

    private List<Alert> raised(
            CellView view, List<Alert> damage, FailoverStatus status, VmNames names, CoordinatorCensus coordinators) {
        List<Alert> raised = new ArrayList<>(damage);
        // An agent repeats what a coordinator has found, and goes on for some seconds after the end.
        CellAlerts.of(view, status, names).stream()
                .filter(alert -> !AlertCode.TWO_WRITERS.is(alert.code()))
                .filter(alert -> !AlertCode.JOB_FAILING.is(alert.code()) || alert.host() != null)
                .forEach(raised::add);
        coordinators.alert(status).ifPresent(raised::add);
        raised.addAll(survey.alerts());
        included.forEach(source -> raised.addAll(source.get()));
        return raised;
    }

    private static List<VmCondition> needingAttention(List<VmCondition> vms) {
        return vms.stream()
                .filter(vm -> !vm.code().isEmpty() && !VmStatus.isAboutRisk(vm.code()))
                .sorted(Comparator.comparing(VmCondition::state).reversed())
                .limit(VMS_SHOWN_MAX)
                .toList();
    }

    private static boolean isDrained(HostId host, Optional<Planner> recovery) {
        return recovery.filter(planner -> planner.catalog().isDrained(host)).isPresent();
    }

    private static String mode(Optional<Planner> recovery) {
        return recovery.map(planner -> planner.settings().mode().name().toLowerCase(Locale.ROOT))
                .orElse("off");
    }

    /** The names in the hosts' lists, and else those in the catalog. */
    public static VmNames names(CellState cell, Optional<Planner> recovery) {
        VmNames listed = VmRefs.listed(cell);
        return vm -> listed.of(vm)
                .or(() -> recovery.flatMap(planner -> planner.catalog().described(vm))
                        .map(entry -> entry.profile().name()));
    }

    private Map<HostId, HostCondition> hosts(
            CellView view, Optional<Planner> recovery, Collection<VmCondition> vms, List<Alert> alerts) {
        Map<String, Long> counts =
                vms.stream().collect(Collectors.groupingBy(VmCondition::host, Collectors.counting()));
        Map<HostId, HostCondition> hosts = new LinkedHashMap<>();
        for (HostAssessment host : view.assessments()) {
            String name = host.host().value();
            HostDrains.Progress drain = recovery.map(planner -> HostDrains.of(host, view, planner, vms))
                    .orElse(HostDrains.Progress.NONE);
            hosts.put(
                    host.host(),
                    new HostCondition(
                            name,
                            host.state(),
                            Phrases.joined(HostSentences.text(host, view), stall.sentence(host.host())),
                            host.state() == HostState.UP
                                    ? returnStep(host.host(), recovery)
                                    : HostSentences.nextStep(host, tracker.causeOf(host.host()), view),
                            host.selfFencing(),
                            isDrained(host.host(), recovery),
                            counts.getOrDefault(name, 0L).intValue(),
                            alerts.stream()
                                    .filter(alert -> name.equals(alert.host()))
                                    .toList(),
                            view.hold().remainingMs(host.host()).orElse(null),
                            recovery.filter(planner -> PlannedWork.isDrainedForReboot(host.host(), planner.catalog()))
                                    .isPresent(),
                            drain.state(),
                            drain.remaining()));
        }
        return hosts;
    }

    /** A repaired host stays empty unless an operator asks for its VMs. */
    private static String returnStep(HostId host, Optional<Planner> recovery) {
        long vms = recovery.stream()
                .flatMap(planner -> planner.returns().stream())
                .filter(vm -> vm.home().equals(host) && vm.state() == ReturnStatus.State.STAYS)
                .count();
        return vms == 0 || isDrained(host, recovery)
                ? ""
                : "Run qf host return " + host + " to bring back " + Phrases.count(vms, "VM") + " that left it.";
    }

    private static Failover failover(FailoverStatus status, CellView view) {
        return new Failover(
                status.survives(),
                status.survivesAtOnce(),
                status.expectedMs(),
                status.storageRoundMs(),
                status.limit(),
                view.hold().remainingMs().orElse(null),
                status.imageLockMs(view).orElse(null),
                FailoverStatus.guestShutdownMs(view).orElse(null));
    }
}
