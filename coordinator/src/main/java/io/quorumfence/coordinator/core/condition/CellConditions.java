package io.quorumfence.coordinator.core.condition;

import io.quorumfence.coordinator.core.CellAlerts;
import io.quorumfence.coordinator.core.CellHealth;
import io.quorumfence.coordinator.core.CellState;
import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.CoordinatorCensus;
import io.quorumfence.coordinator.core.FailoverOutlook;
import io.quorumfence.coordinator.core.HostAssessment;
import io.quorumfence.coordinator.core.HostSentences;
import io.quorumfence.coordinator.core.Inputs;
import io.quorumfence.coordinator.core.VmRefs;
import io.quorumfence.coordinator.core.cloudstack.CloudOutlook;
import io.quorumfence.coordinator.core.condition.IncidentChange.Kind;
import io.quorumfence.coordinator.core.recovery.Planner;
import io.quorumfence.coordinator.core.recovery.ReturnOutlook;
import io.quorumfence.coordinator.core.recovery.Risks;
import io.quorumfence.coordinator.core.recovery.VmOutlook;
import io.quorumfence.coordinator.view.Alert;
import io.quorumfence.coordinator.view.CellStatus;
import io.quorumfence.coordinator.view.Event;
import io.quorumfence.coordinator.view.Failover;
import io.quorumfence.coordinator.view.Health;
import io.quorumfence.coordinator.view.HostCondition;
import io.quorumfence.coordinator.view.HostState;
import io.quorumfence.coordinator.view.Incident;
import io.quorumfence.coordinator.view.RebootState;
import io.quorumfence.coordinator.view.VmCondition;
import io.quorumfence.coordinator.view.VmCounts;
import io.quorumfence.coordinator.view.VmState;
import io.quorumfence.coordinator.view.Word;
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
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    private final List<Supplier<List<Alert>>> included = new ArrayList<>();
    private final Inputs inputs = new Inputs();
    private Inputs.Stamp derived = Inputs.Stamp.NONE;
    private Map<VmId, VmCondition> vms = Map.of();

    public CellConditions() {
        this(TimeUnit.NANOSECONDS::toMillis);
    }

    /** @param wallMs converts the time of a view */
    public CellConditions(LongUnaryOperator wallMs) {
        this.wallMs = wallMs;
        tracker = new IncidentTracker(wallMs);
        runs = new VmRuns(tracker);
        intents = new IntentEvents(tracker);
    }

    /** What the pictures since the last call have found to have happened, oldest first. */
    public List<IncidentChange> changes() {
        return tracker.takeChanges();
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

    /** Whether the VM's process runs while one of its disks fails, is full or hangs. */
    public static boolean cannotWrite(VmCondition vm) {
        return vm.state().compareTo(VmState.UNKNOWN) < 0 && !diskTrouble(vm).isEmpty();
    }

    /** The text of its first disk alert; empty without one. */
    public static String diskTrouble(VmCondition vm) {
        return vm.alerts().stream()
                .filter(alert -> Stream.of(AlertCode.VM_DISK_FAILED, AlertCode.VM_DISK_FULL, AlertCode.VM_DISK_HANGS)
                        .anyMatch(code -> code.is(alert.code())))
                .map(Alert::text)
                .findFirst()
                .orElse("");
    }

    /** Whether the VM is down because recovery was told not to restart it. */
    public static boolean isLeftAlone(VmCondition vm) {
        return VmConditions.isLeftAlone(vm);
    }

    /** The same with the VMs that the coordinator follows in CloudStack. */
    public CellPicture next(
            CellView view,
            Optional<Planner> recovery,
            Risks risks,
            CoordinatorCensus coordinators,
            List<CloudOutlook> followed) {
        Map<VmId, CloudOutlook> inCloud = followed.stream().collect(Collectors.toMap(CloudOutlook::vm, vm -> vm));
        VmNames known = names(view.state(), recovery);
        VmNames names = vm -> known.of(vm)
                .or(() -> Optional.ofNullable(inCloud.get(vm))
                        .map(CloudOutlook::name)
                        .filter(name -> !name.isEmpty()));
        FailoverOutlook outlook = FailoverOutlook.of(view);
        List<Alert> damage = writers.next(view, recovery, names);
        long nowMs = wallMs.applyAsLong(view.nowNs());
        Catalog catalog = recovery.map(Planner::catalog).orElseGet(Catalog::new);
        List<Alert> raised = raised(view, damage, outlook, names, coordinators);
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
        List<Alert> causes = AlertGroups.of(view, stall.without(raised));
        List<Alert> alerts = causes.stream().filter(isShown).toList();
        Map<HostId, HostCondition> hosts = hosts(view, recovery, vms.values(), alerts);
        boolean restarts = recovery.filter(VmConditions::restarts).isPresent();
        List<Incident> incidents = tracker.all().stream()
                .map(one -> Headlines.incident(one, view, vms, restarts, nowMs))
                .toList();
        List<VmCondition> all = List.copyOf(vms.values());
        CellHealth health = CellHealth.of(view, causes, needingOperator(all));
        Optional<String> shutdown = recovery.flatMap(planner -> Headlines.ofCellShutdown(planner, view));
        CellStatus status = new CellStatus(
                view.state().cell().value(),
                Health.valueOf(health.level().name()),
                summary(view, damage, shutdown, incidents, List.copyOf(hosts.values()), all),
                incidents,
                VmCounts.of(all),
                needingAttention(all),
                hosts.values().stream()
                        .filter(host -> host.state() != HostState.REMOVED)
                        .toList(),
                alerts,
                failover(coordinators.limit(outlook.limitedTo(risks.survives())), view),
                PlannedVms.risks(risks, reasons.riskRemedy),
                coordinators.count(outlook).orElse(null),
                mode(recovery),
                recovery.map(PlannedVms::migrations).orElse(List.of()));
        return new CellPicture(
                view, status, health.problems(), hosts, vms, names, PlannedWork.stopped(catalog), shutdown);
    }

    /** Renews the VMs' states, and their incidents and runs, unless nothing has changed. */
    private void derive(
            CellView view,
            Optional<Planner> recovery,
            Map<VmId, CloudOutlook> inCloud,
            VmNames names,
            VmReasons reasons,
            List<Alert> shown) {
        recovery.ifPresent(planner -> intents.next(planner, wallMs.applyAsLong(view.nowNs()), view.nowNs()));
        int incidents = tracker.all().size();
        inputs.observe(List.of(VmConditions.inputs(view, recovery), inCloud, shown, incidents), view.nowNs());
        if (!inputs.isCurrent(derived) || incidents > 0 || !runs.isSettled()) {
            derived = inputs.stamp();
            vms = new VmConditions(view, recovery, inCloud, names, reasons, shown).all(tracker.vmsByHost());
            tracker.close(view, vms);
            runs.next(view, recovery, vms, wallMs.applyAsLong(view.nowNs()));
        }
    }

    private List<Alert> raised(
            CellView view, List<Alert> damage, FailoverOutlook outlook, VmNames names, CoordinatorCensus coordinators) {
        List<Alert> raised = new ArrayList<>(damage);
        // An agent only repeats what a coordinator has found, and goes on for some seconds after the end.
        CellAlerts.of(view, outlook, names).stream()
                .filter(alert -> !AlertCode.TWO_WRITERS.is(alert.code()))
                .filter(alert -> !AlertCode.JOB_FAILING.is(alert.code()) || alert.host() != null)
                .forEach(raised::add);
        coordinators.alert(outlook).ifPresent(raised::add);
        included.forEach(source -> raised.addAll(source.get()));
        return raised;
    }

    private static List<VmCondition> needingAttention(List<VmCondition> vms) {
        return vms.stream()
                .filter(vm -> !vm.code().isEmpty() && !VmOutlook.isAboutRisk(vm.code()))
                .sorted(Comparator.comparing(VmCondition::state).reversed())
                .limit(VMS_SHOWN_MAX)
                .toList();
    }

    private List<String> summary(
            CellView view,
            List<Alert> damage,
            Optional<String> shutdown,
            List<Incident> incidents,
            List<HostCondition> hosts,
            List<VmCondition> vms) {
        return Stream.of(
                        damage.stream().limit(1).map(Alert::text),
                        shutdown.stream(),
                        view.hold().text().stream(),
                        Headlines.summary(incidents, hosts, VmCounts.of(vms)).stream(),
                        Headlines.ofMigrations(vms).stream(),
                        planned.progress().stream())
                .flatMap(lines -> lines)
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

    /** A VM that recovery was told to leave alone does not make the cell degraded. */
    private static List<String> needingOperator(List<VmCondition> vms) {
        List<String> down = vms.stream()
                .filter(vm -> vm.state() == VmState.DOWN && !VmConditions.isLeftAlone(vm))
                .map(VmCondition::name)
                .toList();
        List<String> paused = vms.stream()
                .filter(VmConditions::cameBackPaused)
                .map(VmCondition::name)
                .toList();
        List<String> problems = new ArrayList<>();
        if (!down.isEmpty()) {
            problems.add(Headlines.areDown(down.size()) + ": " + Phrases.some(down) + ".");
        }
        if (!paused.isEmpty()) {
            problems.add(Phrases.count(paused.size(), "VM") + " came back paused: " + Phrases.some(paused) + ".");
        }
        problems.addAll(Headlines.ofMigrations(vms));
        return problems;
    }

    private Map<HostId, HostCondition> hosts(
            CellView view, Optional<Planner> recovery, Collection<VmCondition> vms, List<Alert> alerts) {
        Map<String, Long> counts =
                vms.stream().collect(Collectors.groupingBy(VmCondition::host, Collectors.counting()));
        Map<HostId, HostCondition> hosts = new LinkedHashMap<>();
        for (HostAssessment host : view.assessments()) {
            String name = host.host().value();
            hosts.put(
                    host.host(),
                    new HostCondition(
                            name,
                            host.state(),
                            Phrases.joined(HostSentences.text(host, view), stall.sentence(host.host())),
                            host.state() == HostState.UP
                                    ? returnStep(host.host(), recovery)
                                    : HostSentences.nextStep(host, view),
                            host.selfFencing(),
                            isDrained(host.host(), recovery),
                            counts.getOrDefault(name, 0L).intValue(),
                            alerts.stream()
                                    .filter(alert -> name.equals(alert.host()))
                                    .toList(),
                            view.hold().remainingMs(host.host()).orElse(null),
                            recovery.filter(planner -> PlannedWork.isDrainedForReboot(host.host(), planner.catalog()))
                                    .isPresent()));
        }
        return hosts;
    }

    /** A repaired host stays empty unless an operator asks for its VMs. */
    private static String returnStep(HostId host, Optional<Planner> recovery) {
        long vms = recovery.stream()
                .flatMap(planner -> planner.returns().stream())
                .filter(vm -> vm.home().equals(host) && vm.state() == ReturnOutlook.State.STAYS)
                .count();
        return vms == 0 || isDrained(host, recovery)
                ? ""
                : "Run qf host return " + host + " to bring back " + Phrases.count(vms, "VM") + " that left it.";
    }

    private static Failover failover(FailoverOutlook outlook, CellView view) {
        return new Failover(
                outlook.survives(),
                outlook.survivesAtOnce(),
                outlook.expectedMs(),
                outlook.storageRoundMs(),
                outlook.limit(),
                view.hold().remainingMs().orElse(null),
                outlook.imageLockMs(view).orElse(null));
    }
}
