package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.history.core.CellEvent.Kind;
import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmState;
import io.quorumfence.coordinator.recovery.core.Planner;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.PlannedStop;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmOrigin;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Follows each VM from one run to the next, and tells the tracker how and why the run ended and the next began. The
 * catalog numbers the runs, so all coordinators give a transition the same name.
 */
final class VmRuns {
    /** A disk that fails so soon after a restart has never worked for the guest. */
    private static final long FIRST_WRITES_NS = TimeUnit.MINUTES.toNanos(2);

    /** The catalog and the hosts' lists disagree for a moment, and an owner's migration first shows as a stop. */
    private static final long SETTLE_MS = 2_000;

    /** A cloud's VMs are down for a moment in every failover, and a planned stop has told why the VM waits. */
    private static final Set<String> UNTOLD = Set.of(
            "",
            ApiRefusal.RECOVERY_OFF.code(),
            RecoveryRefusal.CELL_SHUTDOWN.code(),
            RecoveryRefusal.CELL_POWERING_DOWN.code(),
            RecoveryRefusal.MAINTENANCE_STOP.code());

    /** A VM that an incident has restarted. */
    private record Restarted(IncidentTracker.Open incident, long atNs, boolean cannotWrite) {}

    /** @param cause completes "because"; empty if an owner or an operator has stopped the VM */
    private record End(Kind kind, String cause, IncidentTracker.@Nullable Open incident) {
        static final End STOPPED = new End(Kind.VM_STOPPED, "", null);
        static final End MISSED = new End(Kind.VM_STOPPED, "its cause is not recorded", null);
        static final End CRASHED = new End(Kind.VM_ENDED, "it crashed", null);
    }

    /** What one call of {@link #next} sees. */
    private record Look(CellView view, Catalog catalog, Optional<Planner> recovery, long nowMs) {}

    private static final class Run {
        final HostId host;

        @Nullable
        VmEntry entry;

        @Nullable
        End end;

        /** Since when a transition shows that is not certain yet. */
        @Nullable
        Long unsettledMs;

        long number;
        String downCode = "";
        boolean isMigrating;

        /** It stands for the time before a new VM's first run. */
        boolean isBeforeFirst;

        Run(HostId host, @Nullable VmEntry entry) {
            this.host = host;
            Optional.ofNullable(entry).ifPresent(this::take);
        }

        /** To forget a VM gives its last run a new number, which not every coordinator sees before the end. */
        void take(VmEntry latest) {
            number = entry == null || latest.state() == VmEntry.State.RUNNING ? latest.run() : number;
            entry = latest;
        }

        /** An edit of a VM that is down also raises the run's number, and a restarted libvirt uses ids again. */
        boolean isFollowedBy(VmEntry next) {
            return entry == null
                    ? isBeforeFirst
                    : !next.at().equals(entry.at())
                            || (entry.state() != VmEntry.State.RUNNING && next.state() == VmEntry.State.RUNNING);
        }

        /** Empty where the catalog does not have the run. */
        String fact(String what) {
            return entry == null ? "" : what + " run " + number;
        }
    }

    private final Map<VmId, Restarted> restarted = new HashMap<>();
    private final IncidentTracker tracker;
    private final Map<VmId, Run> runs = new LinkedHashMap<>();
    private Map<VmId, List<VmFailure>> failures = Map.of();
    private boolean hasLooked;
    private boolean isSettled = true;

    VmRuns(IncidentTracker tracker) {
        this.tracker = tracker;
    }

    /** False while a transition waits only for time to pass. */
    boolean isSettled() {
        return isSettled;
    }

    void next(CellView view, Optional<Planner> recovery, Map<VmId, VmCondition> vms, long nowMs) {
        // Without the catalog, a new process would tell again what the history has, and with the wrong cause.
        if (!hasLooked
                && recovery.filter(planner -> !planner.isCurrent() && !planner.lacksCatalog())
                        .isPresent()) {
            return;
        }
        Catalog catalog = recovery.map(Planner::catalog).orElseGet(Catalog::new);
        Look look = new Look(view, catalog, recovery, nowMs);
        failures(catalog);
        if (!hasLooked) {
            catalog.stopped()
                    .forEach(id -> catalog.vm(id).ifPresent(entry -> {
                        Run run = new Run(entry.at().host(), entry);
                        run.end = End.STOPPED;
                        runs.put(id, run);
                    }));
        }
        vms.forEach((id, vm) -> runs.computeIfAbsent(id, any -> {
            Run run = new Run(new HostId(vm.host()), null);
            run.isBeforeFirst = hasLooked && recovery.isPresent() && vm.state().isPresent();
            return run;
        }));
        hasLooked = true;
        runs.replaceAll((id, run) -> follow(id, run, vms.get(id), look));
        runs.entrySet()
                .removeIf(run -> !vms.containsKey(run.getKey()) && isForgotten(run.getKey(), run.getValue(), look));
        isSettled = runs.values().stream().allMatch(run -> run.unsettledMs == null);
        restarted
                .entrySet()
                .removeIf(one -> !vms.containsKey(one.getKey())
                        || (!one.getValue().cannotWrite()
                                && view.nowNs() - one.getValue().atNs() > FIRST_WRITES_NS));
        restarted.replaceAll((id, known) -> writes(id, Objects.requireNonNull(vms.get(id)), known));
    }

    private static boolean isForgotten(VmId id, Run run, Look look) {
        return (run.entry == null && run.end != null)
                || (run.unsettledMs == null
                        && !look.view().state().lastKnown().containsKey(id)
                        && look.catalog().usableCopies(id).isEmpty());
    }

    /** Tells the transitions since the last look, and returns the VM's latest run. */
    private Run follow(VmId id, Run last, @Nullable VmCondition vm, Look look) {
        VmEntry entry = look.catalog().vm(id).orElse(null);
        // A run goes on while its guest cannot write.
        VmState state = vm == null ? VmState.STOPPED : vm.cannotWrite() ? VmState.RUNNING : vm.state();
        boolean isDown = state == VmState.DOWN || state == VmState.RESTARTING;
        boolean hasEnded = entry != null && entry.state() != VmEntry.State.RUNNING;
        HostId listedOn =
                vm != null && (state == VmState.RUNNING || state == VmState.MIGRATING) ? new HostId(vm.host()) : null;
        Run run = last;
        // A whole run can lie between two looks.
        if (entry != null
                && run.isFollowedBy(entry)
                && (hasEnded
                        || state == VmState.DOWN
                        || state == VmState.WAITING
                        || ((state == VmState.MIGRATING || entry.at().host().equals(listedOn))
                                && !entry.awaitsDestination()))) {
            run = begin(id, run, new Run(entry.at().host(), entry), look);
        }
        boolean isOfRun = entry != null && entry.at().host().equals(run.host) && !run.isFollowedBy(entry);
        if (entry != null && isOfRun && !entry.awaitsDestination()) {
            run.take(entry);
        }
        boolean isStopped =
                isOfRun && run.entry != null && run.entry.state() == VmEntry.State.STOPPED && run.end == null;
        boolean isOnlyListed = state == VmState.RUNNING && !hasEnded && (run.end != null || !run.host.equals(listedOn));
        long sinceMs = Objects.requireNonNullElse(run.unsettledMs, look.nowMs());
        boolean isCertain = entry == null || look.nowMs() - sinceMs >= SETTLE_MS;
        run.unsettledMs = isStopped || isOnlyListed ? sinceMs : null;
        run.isMigrating =
                state == VmState.MIGRATING || (run.isMigrating && (hasEnded || !isOfRun || !run.host.equals(listedOn)));
        if (isOnlyListed && isCertain) {
            return begin(id, run, new Run(Objects.requireNonNull(listedOn), null), look);
        }
        if (isDown || (isStopped && vm == null && isCertain)) {
            end(id, run, endOf(id, run, look).orElse(new End(Kind.VM_ENDED, "it ended without a shutdown", null)));
            staysDown(id, run, vm);
        }
        return run;
    }

    /** Empty if neither the catalog nor an incident explains an end of the run. */
    private Optional<End> endOf(VmId id, Run run, Look look) {
        VmEntry entry = run.entry;
        VmEntry.State state = entry == null ? VmEntry.State.RUNNING : entry.state();
        if (state == VmEntry.State.STOPPED || state == VmEntry.State.CRASHED) {
            return Optional.of(state == VmEntry.State.STOPPED ? End.STOPPED : End.CRASHED);
        }
        IncidentTracker.Open incident = tracker.of(run.host, id);
        if (entry != null
                && state == VmEntry.State.LOST
                && (PlannedStop.owesStart(entry)
                        || (incident == null && look.catalog().origin(entry).leavesForMaintenance(entry)))) {
            String cause =
                    PlannedStop.CELL_SHUTDOWN.marks(entry) ? cellShutdown(look) : maintenance(run.host, look.catalog());
            return Optional.of(new End(Kind.VM_STOPPED, cause, null));
        }
        return Optional.ofNullable(incident).map(one -> new End(Kind.VM_ENDED, "its host" + one.record.verb(), one));
    }

    private void end(VmId id, Run run, End end) {
        if (run.end == null) {
            String text = end.kind() == Kind.VM_STOPPED ? "It was stopped on " + run.host : "It stopped";
            tracker.emit(
                    end.kind(),
                    run.host,
                    id,
                    end.incident(),
                    end.equals(End.MISSED)
                            ? "It stopped for a moment, and " + end.cause() + "."
                            : text + because(end.cause()) + ".",
                    run.fact("the end of"),
                    end.equals(End.STOPPED) ? run.unsettledMs : null);
        }
        // After a power-on, the first hosts' catalogs may lack the cause.
        if (run.end == null || (run.entry != null && PlannedStop.owesStart(run.entry))) {
            run.end = end;
        }
    }

    private void staysDown(VmId id, Run run, @Nullable VmCondition vm) {
        String code = vm != null && vm.state() == VmState.DOWN ? vm.code() : "";
        if (vm != null && run.end != null && !UNTOLD.contains(code) && !code.equals(run.downCode)) {
            tracker.emit(
                    Kind.VM_DOWN,
                    run.host,
                    id,
                    run.end.incident(),
                    "It stays down. Reason: " + vm.reason(),
                    run.fact(code + " after"),
                    null);
        }
        run.downCode = code;
    }

    private Run begin(VmId id, Run last, Run next, Look look) {
        HostId host = next.host;
        boolean hasMoved = !host.equals(last.host);
        Optional<Boolean> cameLive = hasMoved ? cameLive(id, host, look.view()) : Optional.of(false);
        Optional<End> known = endOf(id, last, look);
        if (next.entry != null
                && last.entry != null
                && next.entry.crashes()
                        > last.entry.crashes() + (next.entry.state() == VmEntry.State.CRASHED ? 1 : 0)) {
            end(id, last, End.CRASHED);
        } else if (!last.isBeforeFirst
                && !cameLive.orElse(known.orElse(End.STOPPED).equals(End.STOPPED))
                && (known.isPresent() || last.entry != null)) {
            boolean wasPlanned =
                    last.entry != null && look.catalog().origin(last.entry).leavesForMaintenance(last.entry);
            end(
                    id,
                    last,
                    known.orElse(
                            wasPlanned
                                    ? new End(Kind.VM_STOPPED, maintenance(last.host, look.catalog()), null)
                                    : End.MISSED));
        }
        End end = last.end;
        String why = next.entry == null ? "" : whyMoved(look.catalog(), next.entry, last.host);
        String text = "It runs on " + host;
        if (end != null && (end.kind() == Kind.VM_STOPPED || known.equals(Optional.of(End.STOPPED)))) {
            text = "It was started on " + host;
        } else if (end != null) {
            text = (hasMoved ? "It was restarted on " + host : "It runs again, on " + host + ". It was restarted")
                    + because(end.cause());
        } else if (hasMoved && !cameLive.orElse(true)) {
            text = "It was restarted on " + host;
        } else if (hasMoved && (last.isMigrating || cameLive.isPresent() || !why.isEmpty())) {
            text = "It migrated to " + host + " without a restart" + why;
        }
        IncidentTracker.Open incident = end == null ? null : end.incident();
        tracker.emit(
                hasMoved ? Kind.VM_MOVED : Kind.VM_UP,
                last.host,
                id,
                incident,
                text + (hasMoved ? ". It was on " + last.host : "") + ".",
                next.fact("the start of"),
                null);
        if (incident != null) {
            restarted.put(id, new Restarted(incident, look.view().nowNs(), false));
        }
        return next;
    }

    private static String because(String cause) {
        return cause.isEmpty() ? "" : ", because " + cause;
    }

    private static String cellShutdown(Look look) {
        return look.recovery()
                .flatMap(planner -> planner.stops().cellOrder(look.view().nowNs()))
                .map(order -> order.by() + " shut the cell down")
                .orElse("the cell was shut down");
    }

    private static String maintenance(HostId host, Catalog catalog) {
        return catalog.drain(host)
                .filter(Catalog.Drain::drained)
                .map(drain -> drain.by() + " drained " + host + (drain.why().isEmpty() ? "" : " (" + drain.why() + ")"))
                .orElse("its host was drained or shutting down");
    }

    /** Empty unless recovery has made the move. */
    private static String whyMoved(Catalog catalog, VmEntry entry, HostId from) {
        VmOrigin origin = catalog.origin(entry);
        HostId to = entry.at().host();
        if (!origin.from().host().equals(from)
                || !origin.to().equals(to)
                || origin.homes().isEmpty()) {
            return "";
        }
        if (origin.homes().contains(new VmOrigin.Home(to, VmOrigin.Cause.REQUESTED))) {
            return because("an operator asked for that host");
        }
        if (origin.homes().stream().anyMatch(home -> home.host().equals(to))) {
            return ", to return to the host that it had left";
        }
        boolean isDegraded = origin.homes().contains(new VmOrigin.Home(from, VmOrigin.Cause.FAILURE));
        return because(isDegraded ? "its host was degraded" : maintenance(from, catalog));
    }

    private Restarted writes(VmId id, VmCondition vm, Restarted known) {
        boolean cannotWrite = vm.cannotWrite();
        if (cannotWrite == known.cannotWrite() || (!cannotWrite && vm.state() != VmState.RUNNING)) {
            return known;
        }
        HostId host = new HostId(vm.host());
        if (cannotWrite) {
            tracker.emit(Kind.VM_DOWN, host, id, known.incident(), "It cannot write. " + vm.reason());
        } else {
            tracker.emit(Kind.VM_UP, host, id, known.incident(), "It can write again, on " + host + ".");
        }
        return new Restarted(known.incident(), known.atNs(), cannotWrite);
    }

    /** A hook's claim names another host only for a migration. Empty if no permit or hook saw the VM come. */
    private static Optional<Boolean> cameLive(VmId vm, HostId host, CellView view) {
        return view.record().stream()
                .flatMap(record -> record.openPermits(vm).stream())
                .filter(permit ->
                        permit.destination().equals(host) && !permit.requestId().startsWith(Permit.RUN_CLAIM))
                .map(permit -> Permit.isReserved(permit.requestId())
                        && !permit.lastHost().equals(host))
                .findFirst();
    }

    private void failures(Catalog catalog) {
        Map<VmId, List<VmFailure>> now = new HashMap<>();
        for (VmEntry entry : catalog.wanted()) {
            for (VmFailure failure : entry.failures()) {
                now.put(entry.vm(), entry.failures());
                if (hasLooked && isNews(failure, failures.getOrDefault(entry.vm(), List.of()))) {
                    boolean isMove = failure.kind() == VmFailure.Kind.MIGRATION;
                    String text = (isMove ? "The migration to " : "The start on ") + failure.host() + " failed: "
                            + Phrases.ended(failure.reason());
                    Kind kind = isMove ? Kind.MIGRATION_FAILED : Kind.START_FAILED;
                    tracker.emit(kind, entry.at().host(), entry.vm(), null, text);
                }
            }
        }
        failures = now;
    }

    /** A locked image is tried every few seconds for as long as it takes. */
    private static boolean isNews(VmFailure failure, List<VmFailure> before) {
        return failure.count() <= 2
                ? !before.contains(failure)
                : before.stream().noneMatch(old -> old.host().equals(failure.host()) && old.kind() == failure.kind());
    }
}
