package io.quorumfence.coordinator.recovery.core;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.Inputs;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.recovery.core.forecast.Balancer;
import io.quorumfence.coordinator.recovery.core.forecast.LossPlans;
import io.quorumfence.coordinator.recovery.core.forecast.RuleBreaches;
import io.quorumfence.coordinator.recovery.core.intent.Intents;
import io.quorumfence.coordinator.recovery.core.intent.TrackedIntent;
import io.quorumfence.coordinator.recovery.core.lifecycle.Holds;
import io.quorumfence.coordinator.recovery.core.lifecycle.LostRuns;
import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.lifecycle.RecentEventLog;
import io.quorumfence.coordinator.recovery.core.lifecycle.Resets;
import io.quorumfence.coordinator.recovery.core.lifecycle.Restarts;
import io.quorumfence.coordinator.recovery.core.lifecycle.VmStatuses;
import io.quorumfence.coordinator.recovery.core.maintenance.DiskFailovers;
import io.quorumfence.coordinator.recovery.core.maintenance.Drains;
import io.quorumfence.coordinator.recovery.core.maintenance.Evacuations;
import io.quorumfence.coordinator.recovery.core.maintenance.MaintenanceStops;
import io.quorumfence.coordinator.recovery.core.maintenance.Migrations;
import io.quorumfence.coordinator.recovery.core.maintenance.Returns;
import io.quorumfence.coordinator.recovery.core.maintenance.Shutdowns;
import io.quorumfence.coordinator.recovery.core.placement.HostFindings;
import io.quorumfence.coordinator.recovery.core.placement.MigrationTimes;
import io.quorumfence.coordinator.recovery.core.placement.RecentEvents;
import io.quorumfence.coordinator.recovery.core.plan.BalancePlan;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.MigrationEstimate;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.ReturnStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Confirmations;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Automatic recovery of one cell. Each step compares the agents' catalog with the state of the cell, so a new planner
 * continues where another stopped and several may run at once. One thread owns it.
 */
public final class Planner {
    private static final long CATALOG_WAIT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long FORGET_NS = TimeUnit.SECONDS.toNanos(10);

    private final RecoverySettings settings;
    private final Catalog catalog = new Catalog();
    private final Restarts restarts;
    private final Intents intents;
    private final Migrations migrations = new Migrations();
    private final MaintenanceStops maintenance = new MaintenanceStops();
    private final Drains drains = new Drains(migrations, maintenance);
    private final Returns returns = new Returns(migrations);
    private final DiskFailovers disks = new DiskFailovers(migrations);
    private final Shutdowns shutdowns = new Shutdowns();
    private final Stops stops = new Stops();
    private final Precedence precedence;
    private final Resets resets = new Resets();
    private final Map<HostId, String> processes = new HashMap<>();
    private final LostRuns lostRuns = new LostRuns();
    private final Inputs inputs = new Inputs();
    private final LossPlans losses = new LossPlans(inputs);
    private final RuleBreaches breaches = new RuleBreaches();
    private final RecentEventLog log = new RecentEventLog();
    private final Confirmations confirmations = new Confirmations();
    private final CatalogLags lags = new CatalogLags(catalog, confirmations);
    private final JobWatch jobs = new JobWatch();
    private final RecoveryAlerts summary = new RecoveryAlerts();
    private final Map<HostId, HostFindings> reports = new TreeMap<>();
    private final Map<HostId, Long> unheardSinceNs = new HashMap<>();
    /** The hosts whose latest report was {@link RecoveryCalls.Feed#isTooOld too old}. They count as silent. */
    private final Set<HostId> tooOld = new TreeSet<>();

    private final Handovers handovers = new Handovers();

    /** Recovery waits for the pages of the others as long as they come. */
    private final Set<HostId> readWhole = new HashSet<>();

    private final Map<HostId, Catalog.Drain> ownDrains = new HashMap<>();
    private List<VmStatus> statuses = List.of();
    private List<RecoveryCalls.Notice> alerts = List.of();
    private RecentEvents recent = RecentEvents.NONE;
    private Inputs.Stamp rested = Inputs.Stamp.NONE;
    private boolean isCurrent;
    private long steppedNs;
    private long forgetNs = Long.MIN_VALUE;

    /**
     * @param process makes the request ids of this planner unique
     * @param gate that of the coordinator
     */
    public Planner(CellId cell, RecoverySettings settings, String process, GatePolicy gate) {
        this.settings = settings;
        restarts = new Restarts(cell, process, gate);
        intents = new Intents(process, returns);
        precedence = new Precedence(intents, stops, maintenance, returns);
    }

    public void reported(HostId host, RecoveryCalls.Report report, long nowNs) {
        if (report.feed().isTooOld()) {
            tooOld.add(host);
            reports.remove(host);
            jobs.refused(host, nowNs);
            return;
        }
        tooOld.remove(host);
        List<VmEntry> entries = report.feed().changes().vms();
        List<VmEntry> before = entries.stream()
                .flatMap(entry -> catalog.vm(entry.vm()).stream())
                .toList();
        catalog.merge(report.feed().changes());
        entries.forEach(this::mergeBehindEnd);
        entries.forEach(entry -> catalog.vm(entry.vm()).ifPresent(handovers::note));
        Stream.concat(before.stream(), entries.stream()).forEach(this::mergeEndBehindEdit);
        lostRuns.reported(host, report.feed().changes(), catalog);
        stops.reported(host, report.stops(), nowNs);
        String process = report.feed().next().process();
        if (!process.equals(processes.put(host, process))) {
            confirmations.restarted(host, catalog.latestChanges());
            reports.remove(host);
        }
        confirmations.note(host, report.feed().changes());
        // Until its last page, an agent's catalog may yet say that a VM was stopped.
        if (reports.containsKey(host) || !report.feed().changes().isPartial()) {
            Map<HostId, Long> stuckAt = lags.stuckAt(
                    host, processes.keySet(), reports.keySet(), recent.busy().contains(host), nowNs);
            reports.put(host, new HostFindings(host, report, jobs.fault(host), stuckAt, nowNs));
            readWhole.add(host);
        }
        intents.reported(host, report, nowNs);
        report.feed().changes().drains().stream()
                .filter(drain -> drain.host().equals(host))
                .forEach(drain -> ownDrains.put(host, drain));
        if (reports.containsKey(host) || !readWhole.contains(host)) {
            unheardSinceNs.remove(host);
        }
        jobs.reported(host, Objects.requireNonNullElse(report.overdue(), List.of()), nowNs);
    }

    /**
     * The end of a run may have reached only this coordinator before its host died. The agents then note holds and
     * failed starts in an entry that the catalog ranks below that end, and the same start would be ordered for ever.
     */
    private void mergeBehindEnd(VmEntry noted) {
        catalog.vm(noted.vm())
                .filter(known -> known.run() == noted.run() && known.at().equals(noted.at()))
                .filter(known -> known.state() != VmEntry.State.STOPPED && known.edit() < noted.edit())
                .ifPresent(known -> catalog.merge(new VmEntry(
                        noted.vm(),
                        noted.run(),
                        noted.edit(),
                        noted.at(),
                        known.state(),
                        noted.profile(),
                        noted.crashes(),
                        noted.failures(),
                        noted.machine(),
                        noted.unknown())));
    }

    /**
     * An edit on another host ranks above the end of the run that it describes. If that host dies, the VM's own host
     * never gets the edit, and the VM would seem to run for ever.
     */
    private void mergeEndBehindEdit(VmEntry end) {
        catalog.vm(end.vm())
                .filter(known -> end.state() != VmEntry.State.RUNNING
                        && end.home().equals(end.at().host()))
                .filter(known ->
                        known.state() == VmEntry.State.RUNNING && known.at().equals(end.at()))
                .filter(known -> !known.home().equals(end.home()))
                .ifPresent(known -> catalog.merge(known.ended(end.state())));
    }

    /** An agent has answered a {@link RecoveryCommand.BidForLead}. Step soon if it has accepted. */
    public void bidAnswered(boolean isAccepted, long nowNs) {
        restarts.bidAnswered(isAccepted, nowNs);
    }

    /**
     * Plans.
     *
     * @param known empty while no agent shows the record
     * @param verdicts the gate's current verdict on a request
     */
    public List<RecoveryCommand> step(
            Optional<CellFacts> known, Function<String, Optional<Verdict>> verdicts, long nowNs) {
        steppedNs = nowNs;
        return Stream.concat(plan(known, verdicts, nowNs).stream(), intents.share(reports.keySet(), nowNs).stream())
                .toList();
    }

    private List<RecoveryCommand> plan(
            Optional<CellFacts> known, Function<String, Optional<Verdict>> verdicts, long nowNs) {
        reports.entrySet()
                .removeIf(host -> host.getValue().isOld(nowNs) && !recent.busy().contains(host.getKey()));
        isCurrent = known.isPresent() && hasCatalogs(known.get(), nowNs);
        jobs.observe(known, isCurrent, recent.busy(), nowNs);
        forgetDeleted(nowNs);
        if (!isCurrent) {
            return List.of();
        }
        CellFacts facts = known.orElseThrow();
        lostRuns.forget(catalog, facts, holds());
        inputs.observe(
                List.of(
                        catalog.sequence(),
                        intents.sequence(),
                        facts.withoutLatencyBelow(settings.slowStorage().toMillis()),
                        reports.values().stream().map(HostFindings::essence).toList(),
                        Set.copyOf(tooOld),
                        recent),
                nowNs);
        if (inputs.isCurrent(rested) && intents.areClosed() && losses.areSettled()) {
            return List.of();
        }
        Pass pass = pass(facts, nowNs);
        shutdowns.observe(pass);
        stops.observe(pass);
        returns.observe(pass);
        migrations.reserve(pass);
        intents.pursue(pass, stops.isCellShuttingDown());
        precedence.decideAll(pass);
        carryOut(pass, verdicts);
        losses.step(pass, assumed -> pass(assumed, nowNs));
        catalog.wanted().stream()
                .filter(entry -> pass.status(entry.vm()).isEmpty())
                .forEach(entry -> pass.show(Resets.status(pass, entry).orElseGet(() -> atRest(pass, entry))));
        breaches.step(pass, returns.statuses());
        recent = log.after(pass);
        statuses = List.copyOf(pass.statuses());
        alerts = summary.of(pass, restarts.outOfOrder());
        rested = isAtRest(pass) ? inputs.stamp() : Inputs.Stamp.NONE;
        return pass.commands;
    }

    /** Each decision has one taker, so this order only says who gets the free room first. */
    private void carryOut(Pass pass, Function<String, Optional<Verdict>> verdicts) {
        catalog.wanted().forEach(entry -> VmStatuses.ofDecision(pass, entry).ifPresent(pass::show));
        maintenance.reserve(pass);
        Map<VmId, VmStatus> starts = restarts.step(pass, verdicts);
        // A stopped VM raises no alert, and shows in no list of recovery.
        starts.values().stream().filter(vm -> !catalog.isStopped(vm.vm())).forEach(pass::show);
        intents.conclude(pass, starts);
        if (settings.mode() == RecoverySettings.Mode.RESTART) {
            pass.facts.having(CellFacts.Health.GONE).forEach(pass::showUnknown);
        }
        returns.step(pass);
        drains.step(pass);
        disks.step(pass);
        Evacuations.step(pass, migrations);
        migrations.endReservations(pass);
        shutdowns.step(pass);
        resets.step(pass);
        pass.facts.hosts().keySet().stream().filter(catalog::isDrained).forEach(pass::showUnknown);
        pass.showLostRuns();
    }

    private void forgetDeleted(long nowNs) {
        if (nowNs >= forgetNs) {
            forgetNs = nowNs + FORGET_NS;
            catalog.forgetAsOthers();
            lostRuns.retain(catalog.living());
            confirmations.retain(vm -> catalog.latestChange(vm).isPresent());
        }
    }

    /** Whether nothing is under way and no deadline runs, so that the same inputs would give the same step again. */
    private boolean isAtRest(Pass pass) {
        return pass.commands.isEmpty()
                && recent.equals(RecentEvents.NONE)
                && log.isNoHostSlow()
                && stops.cellOrder(pass.nowNs).isEmpty()
                && pass.facts.isCalm(settings)
                && reports.values().stream().allMatch(HostFindings::isCalm)
                && statuses.stream()
                        .allMatch(vm -> vm.phase() == Phase.RUNNING && vm.code().isEmpty())
                && returns.areSettled(settings);
    }

    /** Whether the latest step had nothing to do, and no command or host's trouble has come since. */
    public boolean isAtRest() {
        return isCurrent
                && !rested.equals(Inputs.Stamp.NONE)
                && intents.areClosed()
                && losses.areSettled()
                && reports.values().stream().allMatch(HostFindings::isCalm);
    }

    /** Where the VMs of a host would go if it were lost now, in start order. Changes nothing. */
    public List<VmStatus> planLoss(HostId lost, CellFacts facts, long nowNs) {
        return LossPlans.plan(pass(facts.without(lost), nowNs), lost);
    }

    /** Where a drain of the host would put its VMs. Changes nothing. */
    public List<VmStatus> planDrain(HostId host, CellFacts facts, long nowNs) {
        return Drains.plan(passWithMigrations(facts, nowNs), host);
    }

    /** How long it takes until the host's VMs have left that migrate, or wait to, in these statuses. */
    public MigrationEstimate estimate(HostId host, List<VmStatus> planned) {
        return times().estimate(
                        host,
                        planned.stream()
                                .filter(vm -> vm.host().equals(host))
                                .filter(vm -> vm.phase() == Phase.MIGRATING || vm.phase() == Phase.WAITING)
                                .flatMap(vm -> catalog.vm(vm.vm()).stream())
                                .filter(entry -> entry.state() == VmEntry.State.RUNNING)
                                .filter(entry -> !MaintenanceStops.applyTo(catalog, entry))
                                .toList());
    }

    /** What the VM's agent reports of its migration. Empty before it sends memory. */
    public Optional<MigrationReport.Transfer> transfer(VmStatus vm) {
        return vm.phase() == Phase.MIGRATING
                ? times().report(vm.host()).flatMap(report -> report.transfer(vm.vm()))
                : Optional.empty();
    }

    /** Why the cell is not to be balanced now. */
    public Optional<String> balanceObstacle(CellFacts facts, long nowNs) {
        return Balancer.obstacle(pass(facts, nowNs), statuses);
    }

    /** Takes a snapshot. The result plans a balance from it, which can take seconds and may run on any thread. */
    public Supplier<BalancePlan> planBalance(CellFacts facts, long nowNs) {
        Catalog.Changes all = catalog.since(0);
        Map<HostId, HostFindings> findings = new TreeMap<>(reports);
        RecentEvents events = recent;
        return () -> {
            Catalog copy = new Catalog();
            copy.merge(all);
            return new Balancer(
                            new Pass(settings, copy, facts, findings, new Confirmations(), any -> false, events, nowNs))
                    .plan();
        };
    }

    /** Why the VM cannot have this operator's policy. A contradiction that stands already does not count. */
    public Optional<String> contradiction(VmId vm, VmPolicy operators) {
        return RuleBreaches.newContradiction(catalog, vm, operators);
    }

    /** The names of the running VMs that break a strict placement rule, as of the latest step. */
    public List<String> breakingRules() {
        return breaches.lasting();
    }

    /** The VMs that are away from a host, as of the latest step. */
    public List<ReturnStatus> returns() {
        return returns.statuses();
    }

    public Optional<TrackedIntent> recentIntent(VmId vm) {
        return intents.recent(vm, catalog.lastRun(vm), steppedNs);
    }

    public Intents intents() {
        return intents;
    }

    public JobWatch jobs() {
        return jobs;
    }

    public Stops stops() {
        return stops;
    }

    public RecoverySettings settings() {
        return settings;
    }

    public Catalog catalog() {
        return catalog;
    }

    /** Whether the latest step knew the record and the catalog. If not, the statuses are from an earlier one. */
    public boolean isCurrent() {
        return isCurrent;
    }

    /** Whether agents show the record, and no step has had their catalogs for longer than a restart explains. */
    public boolean lacksCatalog() {
        return jobs.lacksCatalog();
    }

    public List<VmStatus> statuses() {
        return statuses;
    }

    /** From the host's latest report. Empty if its agent is silent. */
    public Optional<RecoveryCalls.Capacity> capacity(HostId host) {
        return Optional.ofNullable(reports.get(host)).map(report -> report.capacity);
    }

    /** The first of these hosts that gets no order, because its agent is too old. */
    public Optional<HostId> firstTooOld(Stream<HostId> hosts) {
        return hosts.filter(tooOld::contains).findFirst();
    }

    /** The agents that have reported lately. */
    public List<HostId> reporting() {
        return List.copyOf(reports.keySet());
    }

    /**
     * The names of the VMs that are defined on a drained host and do not run, so that they stay behind. Empty until its
     * agent knows of the drain, and for a silent agent.
     */
    public Optional<List<String>> shutOff(HostId host) {
        return Optional.ofNullable(reports.get(host))
                .filter(report -> catalog.drain(host).equals(Optional.ofNullable(ownDrains.get(host))))
                .map(report -> report.capacity.survey().shutOff());
    }

    /** Why the VM must not start from its catalog entry, as a step would find now. */
    public Optional<Machine.Hold> hold(VmEntry entry) {
        return holds().of(entry);
    }

    /** What an operator can do about the hold. */
    public String wayOut(Machine.Hold hold, VmEntry entry) {
        return holds().wayOut(hold, entry);
    }

    /**
     * How many more hosts may fail with a place left for every VM, but for those whose risk is accepted. It is exact
     * for one failure and an estimate for more. {@link Integer#MAX_VALUE} if no VM needs a place.
     */
    public int survives() {
        return losses.survives();
    }

    /** Whether {@link #survives} rests on a plan for the loss of each host, and those plans are kept up to date. */
    public boolean hasForecast() {
        return isCurrent && losses.coverAllHosts();
    }

    /** One agent raises the cell's alerts, so that each is delivered once. */
    public List<RecoveryCalls.Notice> alertsFor(HostId host) {
        return reporting().indexOf(host) == 0 ? alerts : List.of();
    }

    /** The first catalog to arrive may be that of a host that was off while an owner stopped a VM. */
    private boolean hasCatalogs(CellFacts facts, long nowNs) {
        List<HostId> unheard = facts.having(CellFacts.Health.FIT).stream()
                .filter(host -> !reports.containsKey(host) && !tooOld.contains(host))
                .toList();
        unheardSinceNs.keySet().retainAll(unheard);
        unheard.forEach(host -> unheardSinceNs.putIfAbsent(host, nowNs));
        return !reports.isEmpty()
                && unheardSinceNs.values().stream().allMatch(sinceNs -> nowNs - sinceNs > CATALOG_WAIT_NS);
    }

    private Pass pass(CellFacts facts, long nowNs) {
        return new Pass(settings, catalog, facts, reports, confirmations, this::isUnheard, recent, nowNs);
    }

    Pass passWithMigrations(CellFacts facts, long nowNs) {
        Pass pass = pass(facts, nowNs);
        migrations.reserve(pass);
        precedence.decideAll(pass);
        pass.migrations.forEach(
                (vm, to) -> pass.show(VmStatuses.migrating(catalog.vm(vm).orElseThrow(), to)));
        maintenance.reserve(pass);
        return pass;
    }

    private MigrationTimes times() {
        return new MigrationTimes(reports, settings.migrationPlane());
    }

    private Holds holds() {
        return new Holds(catalog, reports, confirmations, this::isUnheard);
    }

    /** Nobody takes the changes of an agent that is too old. An operator's force is a new run by another host. */
    private boolean isUnheard(VmEntry entry) {
        HostId host = entry.at().host();
        return tooOld.contains(host)
                && (handovers.has(entry)
                        || catalog.latestChange(entry.vm()).stream()
                                .allMatch(change -> change.by().equals(host)));
    }

    private VmStatus atRest(Pass pass, VmEntry entry) {
        if (pass.facts.isDown(entry)) {
            return VmStatus.of(
                    entry,
                    Phase.LEFT_ALONE,
                    RecoveryRefusal.MODE_MANUAL.code(),
                    "it is down, and recovery.mode is manual");
        }
        if (entry.state() != VmEntry.State.RUNNING
                || pass.facts.host(entry.at().host()).health() == CellFacts.Health.GONE) {
            return VmStatuses.ofStart(
                    entry,
                    Phase.WAITING,
                    RecoveryRefusal.VM_LISTED.code(),
                    "a host lists it, and has not reported it running");
        }
        if (pass.facts.host(entry.at().host()).hasRebooted() && !pass.facts.isListed(entry.vm())) {
            return VmStatuses.awaitingBoot(entry);
        }
        return Evacuations.staying(pass, entry, losses.running(pass, entry));
    }
}
