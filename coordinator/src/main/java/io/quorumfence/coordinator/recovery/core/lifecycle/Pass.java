package io.quorumfence.coordinator.recovery.core.lifecycle;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.placement.HostFindings;
import io.quorumfence.coordinator.recovery.core.placement.MigrationTimes;
import io.quorumfence.coordinator.recovery.core.placement.PlacementRule;
import io.quorumfence.coordinator.recovery.core.placement.Placer;
import io.quorumfence.coordinator.recovery.core.placement.RecentEvents;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Confirmations;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.PlannedStop;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One planning pass over the current state of a cell: its inputs, and the commands and statuses so far. */
public final class Pass {
    public static final Decision KEEP = new Decision.Keep();

    private static final int HOSTS_TRIED = 3;

    public final RecoverySettings settings;
    public final Catalog catalog;
    public final CellFacts facts;
    public final Map<HostId, HostFindings> reports;
    public final Placer placer;
    public final MigrationTimes times;
    public final long nowNs;
    public final List<RecoveryCommand> commands = new ArrayList<>();

    /** The destination of each migration that is under way, or that this pass has ordered. */
    public final Map<VmId, HostId> migrations = new LinkedHashMap<>();

    /** Hosts whose shutdown waits for their VMs to migrate away, with the milliseconds that it has waited. */
    public final Map<HostId, Long> shuttingDown = new LinkedHashMap<>();

    /** Hosts that are off because the whole cell is being powered down. */
    public final Set<HostId> poweredDown = new HashSet<>();

    /** Only hosts that missed a shutdown of the cell are on. */
    public boolean isCellOff;

    /** The VMs that an operator wants started now. */
    public final Map<VmId, Decision.Start> requested = new LinkedHashMap<>();

    /** The VMs with an open start, also those that are not {@link #requested} yet. */
    public final Set<VmId> toBeStarted = new HashSet<>();

    /** The VMs whose requested migration is off, although the catalog still has it. */
    public final Set<VmId> unassigned = new HashSet<>();

    private final Map<VmId, Decision> decisions = new HashMap<>();
    private final Map<VmId, VmStatus> statuses = new LinkedHashMap<>();

    private final Confirmations confirmations;
    public final Holds holds;

    public Pass(
            RecoverySettings settings,
            Catalog catalog,
            CellFacts facts,
            Map<HostId, HostFindings> reports,
            Confirmations confirmations,
            Predicate<VmEntry> isUnheard,
            RecentEvents recent,
            long nowNs) {
        this.confirmations = confirmations;
        holds = new Holds(catalog, reports, confirmations, isUnheard);
        this.settings = settings;
        this.catalog = catalog;
        this.facts = facts;
        this.reports = reports;
        this.nowNs = nowNs;
        placer = new Placer(settings, catalog, facts, reports, recent, nowNs);
        times = new MigrationTimes(reports, settings.migrationPlane());
    }

    /**
     * Protected VMs first, then by priority, then the larger one, which is harder to fit. A VM that another starts
     * after moves ahead of it, so that the one that waits does not take its room.
     */
    public List<VmEntry> inOrder(Predicate<VmEntry> which) {
        return inOrder(catalog.wanted().stream().filter(which));
    }

    List<VmEntry> inOrder(Stream<VmEntry> vms) {
        List<VmEntry> ranked = vms.sorted(catalog.byImportance()
                        .thenComparingLong(entry -> -entry.profile().memoryMiB()))
                .toList();
        if (catalog.dependencies().awaited().isEmpty()) {
            return ranked;
        }
        Map<VmId, VmEntry> open = new HashMap<>();
        ranked.forEach(entry -> open.put(entry.vm(), entry));
        List<VmEntry> ordered = new ArrayList<>();
        ranked.forEach(entry -> addAfterItsOthers(entry.vm(), open, ordered));
        return ordered;
    }

    private void addAfterItsOthers(VmId vm, Map<VmId, VmEntry> open, List<VmEntry> ordered) {
        VmEntry entry = open.remove(vm);
        if (entry != null) {
            catalog.dependencies().of(vm).forEach(other -> addAfterItsOthers(other.vm(), open, ordered));
            ordered.add(entry);
        }
    }

    /** Protected VMs first, then by priority, then the one that has less to migrate. */
    public Comparator<VmEntry> smallestFirst() {
        return catalog.byImportance().thenComparingLong(times::sizeBytes);
    }

    /** The VMs that their owners have not stopped, and then the stopped ones that an operator wants started. */
    public List<VmEntry> vms() {
        return requested.isEmpty()
                ? catalog.wanted()
                : Stream.concat(catalog.wanted().stream(), stoppedAndRequested())
                        .toList();
    }

    Stream<VmEntry> stoppedAndRequested() {
        return requested.values().stream()
                .filter(start -> start.source().isPresent())
                .map(start -> start.demand().entry());
    }

    public void decided(VmEntry entry, Decision decision) {
        decisions.put(entry.vm(), decision);
    }

    public Decision decision(VmId vm) {
        return decisions.getOrDefault(vm, KEEP);
    }

    /** Whether the VM is to leave its host for this cause, and no migration has been ordered yet. */
    public boolean leaves(VmEntry entry, Decision.Cause cause) {
        return decision(entry.vm()) instanceof Decision.Leave leave && leave.cause() == cause && !isMigrating(entry);
    }

    public boolean stops(VmEntry entry, Decision.Cause cause) {
        return decision(entry.vm()) instanceof Decision.Stop stop && stop.cause() == cause;
    }

    /** Says how far the VM's decision has come. */
    public void show(VmStatus status) {
        statuses.put(status.vm(), status);
    }

    public Optional<VmStatus> status(VmId vm) {
        return Optional.ofNullable(statuses.get(vm));
    }

    public Collection<VmStatus> statuses() {
        return Collections.unmodifiableCollection(statuses.values());
    }

    /** What the VM's agent reports of an order to stop it. */
    public Optional<StopCalls.Asked> asked(VmEntry entry) {
        return Optional.ofNullable(reports.get(entry.at().host())).map(report -> report.stopping.get(entry.vm()));
    }

    public boolean isStoppedByOperator(VmEntry entry) {
        return asked(entry).filter(guest -> !guest.restarts()).isPresent() && runs(entry);
    }

    /** A host reports no flaw in a part that it has not heard of, and only a start is checked again. */
    public boolean knows(HostId host, VmEntry entry) {
        return entry.machine() == null
                || catalog.latestChange(entry.vm())
                        .filter(change -> !confirmations.has(host, change))
                        .isEmpty();
    }

    /** The running VMs of its keep-together group, itself first. */
    public List<VmEntry> withPartners(VmEntry entry) {
        return Stream.concat(
                        Stream.of(entry),
                        placer.cell.group(placer.cell.subject(entry)).stream()
                                .map(PlacementRule.Subject::entry)
                                .filter(other -> !other.vm().equals(entry.vm()) && runs(other)))
                .toList();
    }

    public boolean isBeingEmptied(HostId host) {
        return catalog.isDrained(host) || shuttingDown.containsKey(host);
    }

    /** The VMs that take a turn to migrate. Nothing can abort the migration of a qemu that does not answer. */
    public Stream<VmEntry> migrating() {
        return migrations.keySet().stream()
                .flatMap(vm -> catalog.vm(vm).stream())
                .filter(entry -> !isStuck(entry));
    }

    public List<VmEntry> migratingFrom(HostId host) {
        return migrating().filter(entry -> entry.at().host().equals(host)).toList();
    }

    /** Whether the VM's qemu does not answer. */
    public boolean isStuck(VmEntry entry) {
        return ailing(entry).filter(guest -> Boolean.TRUE.equals(guest.stuck())).isPresent();
    }

    public boolean isMigrating(VmEntry entry) {
        return migrations.containsKey(entry.vm());
    }

    public boolean runs(VmEntry entry) {
        return entry.state() == VmEntry.State.RUNNING && !facts.isDown(entry);
    }

    /** What the VM's own agent reports of this run, if its guest ails. */
    public Optional<Vitals.Guest> ailing(VmEntry entry) {
        return placer.vitals(entry.at().host()).ailing().stream()
                .filter(guest -> guest.vm().equals(entry.vm()) && guest.run() == entry.run())
                .findFirst();
    }

    /** The entry from which the VM starts if it is down. In mode manual, only an operator's request gives one. */
    Optional<VmEntry> toStart(VmId vm) {
        return Optional.ofNullable(requested.get(vm))
                .map(start -> start.demand().entry())
                .or(() -> catalog.vm(vm)
                        .filter(entry ->
                                settings.mode() == RecoverySettings.Mode.RESTART || PlannedStop.owesStart(entry)));
    }

    /** Its request has judged its definition, which the catalog's entry does not describe. */
    private boolean isStoppedAndRequested(VmEntry entry) {
        return requested.containsKey(entry.vm())
                && requested.get(entry.vm()).source().isPresent();
    }

    public boolean isLeftAlone(VmEntry entry) {
        return facts.ignored().contains(entry.vm())
                || (!catalog.policy(entry).restartOrDefault()
                        && !PlannedStop.owesStart(entry)
                        && !requested.containsKey(entry.vm()));
    }

    /** Whether the cell survives a failure only if this VM comes back. */
    public boolean counts(VmEntry entry) {
        return !isLeftAlone(entry) && !catalog.policy(entry).acceptRiskOrDefault();
    }

    /** Why the VM is not restarted, whatever room there is. */
    public Optional<VmStatus> exclusion(VmEntry entry) {

        VmPolicy policy = catalog.policy(entry);
        if (facts.ignored().contains(entry.vm())) {
            return Optional.of(
                    VmStatus.of(entry, Phase.LEFT_ALONE, StartRefusal.VM_NOT_PROTECTED.code(), "its class is ignore"));
        }
        if (isLeftAlone(entry)) {
            return Optional.of(VmStatus.of(
                    entry, Phase.LEFT_ALONE, RecoveryRefusal.RESTART_OFF.code(), "its policy turns restarts off"));
        }
        Optional<Machine.Hold> hold = isStoppedAndRequested(entry) ? Optional.empty() : holds.of(entry);
        Optional<HostId> sender = hold.filter(any -> any.code().equals(Machine.Hold.BEHIND))
                .flatMap(any -> catalog.isBehind(entry.vm()))
                .filter(host -> maySendNews(host, entry.vm()));
        if (sender.isPresent()) {
            return Optional.of(VmStatuses.awaiting(entry, sender.get()));
        }
        if (hold.isPresent()) {
            return Optional.of(VmStatus.of(entry, Phase.HELD, hold.get().code(), holds.explained(hold.get(), entry)));
        }
        if (entry.state() == VmEntry.State.VANISHED) {
            return Optional.of(VmStatus.of(
                    entry,
                    Phase.HELD,
                    RecoveryRefusal.END_UNKNOWN.code(),
                    "it ended and libvirt does not say why, or it migrated to an unknown host"));
        }
        if (entry.state() == VmEntry.State.CRASHED && entry.crashes() > policy.maxRestartsOrDefault()) {
            return Optional.of(VmStatus.of(
                    entry,
                    Phase.HELD,
                    RecoveryRefusal.CRASH_LOOP.code(),
                    "it crashed " + Phrases.count(entry.crashes(), "time") + " in a row"));
        }
        return hostsGivenUp(entry) >= HOSTS_TRIED ? Optional.of(unplaced(entry)) : Optional.empty();
    }

    /** The heartbeats of a living host may be quicker than its report. A restored host has lost the change. */
    private boolean maySendNews(HostId host, VmId vm) {
        boolean lives = facts.host(host).health() == CellFacts.Health.FIT || placer.isLate(host);
        boolean isOverdue = placer.recent.longBehind().contains(vm)
                || catalog.latestChange(vm).filter(confirmations::isLost).isPresent();
        return lives && (!isOverdue || placer.recent.busy().contains(host));
    }

    public VmStatus unplaced(VmEntry entry) {
        String why = placer.objections(entry, VmFailure.Kind.START);
        return hostsGivenUp(entry) > 0
                ? VmStatus.of(entry, Phase.HELD, RecoveryRefusal.START_FAILED.code(), why)
                : VmStatus.of(entry, Phase.BLOCKED, RecoveryRefusal.NO_HOST.code(), why);
    }

    /** Names the VMs of a lost or drained host whose present run its agent has not published. */
    public void showUnknown(HostId host) {
        // The last beat of a host that was shut down lists no VM, but still names the runs that a peer lacks.
        Stream<VmId> named = catalog.latestChanges(host).stream()
                .filter(change -> change.run() > catalog.lastRun(change.vm())
                        && facts.host(host).health() == CellFacts.Health.GONE
                        && !facts.removed().contains(host)
                        && !facts.isListed(change.vm()))
                .map(Catalog.Change::vm);
        Stream.concat(facts.host(host).vms().stream(), named)
                .filter(vm -> !facts.ignored().contains(vm)
                        && !statuses.containsKey(vm)
                        && catalog.vm(vm)
                                .filter(entry -> entry.state() != VmEntry.State.STOPPED
                                        || catalog.isBehind(vm).isEmpty())
                                .isEmpty())
                .sorted()
                .forEach(vm -> show(unknown(vm, host, Phase.BLOCKED, RecoveryRefusal.NO_DEFINITION.code())));
    }

    /** Names the VMs whose start only an old heartbeat shows, because their host has since lost its catalog. */
    public void showLostRuns() {
        for (Catalog.Change lost : confirmations.lost()) {
            VmId vm = lost.vm();
            if (lost.run() > catalog.lastRun(vm)
                    && catalog.vm(vm)
                            .filter(entry -> entry.state() != VmEntry.State.STOPPED)
                            .isEmpty()
                    && reports.containsKey(lost.by())
                    && !facts.isListed(vm)
                    && !facts.ignored().contains(vm)) {
                VmStatus unknown = unknown(vm, lost.by(), Phase.BLOCKED, RecoveryRefusal.NO_DEFINITION.code());
                statuses.putIfAbsent(
                        vm,
                        new VmStatus(
                                vm,
                                unknown.name(),
                                lost.by(),
                                Phase.BLOCKED,
                                null,
                                unknown.code(),
                                lost.by()
                                        + " started it and has lost that part of its catalog, as after a restore from a"
                                        + " backup. Define it there with qf vm define --force, which loses data if"
                                        + " that names an older image. Or delete it: undefine it there and"
                                        + " run qf vm forget"));
            }
        }
    }

    public VmStatus unknown(VmId vm, HostId host, Phase phase, String code) {
        String name = catalog.vm(vm).map(entry -> entry.profile().name()).orElse(vm.toString());
        return new VmStatus(
                vm, name, host, phase, null, code, "the agent of " + host + " has not published its definition");
    }

    private static long hostsGivenUp(VmEntry entry) {
        return entry.failures().stream()
                .filter(failure -> failure.kind() == VmFailure.Kind.START && failure.count() >= Placer.TRIES_PER_HOST)
                .count();
    }
}
