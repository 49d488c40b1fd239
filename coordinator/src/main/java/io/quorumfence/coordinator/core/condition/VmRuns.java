package io.quorumfence.coordinator.core.condition;

import io.quorumfence.coordinator.core.CellView;
import io.quorumfence.coordinator.core.condition.IncidentChange.Kind;
import io.quorumfence.coordinator.view.VmCondition;
import io.quorumfence.coordinator.view.VmState;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmOrigin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Follows each VM from one run to the next, and tells the tracker how and why the run ended and the next began. */
final class VmRuns {
    /** A disk that fails so soon after a restart has never worked for the guest. */
    private static final long FIRST_WRITES_NS = TimeUnit.MINUTES.toNanos(2);

    /** A VM that an incident has restarted. */
    private record Restarted(IncidentTracker.Open incident, long atNs, boolean cannotWrite) {}

    private final Map<VmId, Restarted> restarted = new HashMap<>();
    private final IncidentTracker tracker;
    private final Map<VmId, Run> runs = new HashMap<>();
    private Map<VmId, List<VmFailure>> failures = Map.of();

    private static final class Run {
        final HostId host;

        @Nullable
        VmEntry entry;

        IncidentTracker.@Nullable Open incident;

        /** Completes "because"; empty unless the run has ended. */
        String end = "";

        String downCode = "";
        boolean isMigrating;

        /** Its owner has stopped it since. */
        boolean wasOff;

        Run(HostId host) {
            this.host = host;
        }
    }

    VmRuns(IncidentTracker tracker) {
        this.tracker = tracker;
    }

    void next(CellView view, Catalog catalog, Map<VmId, VmCondition> vms) {
        failures(catalog);
        vms.forEach((id, vm) -> {
            Run run = runs.computeIfAbsent(id, any -> new Run(new HostId(vm.host())));
            VmEntry entry = catalog.vm(id).orElse(null);
            run.isMigrating |= vm.state() == VmState.MIGRATING;
            if (vm.state() == VmState.DOWN || vm.state() == VmState.RESTARTING) {
                stopped(id, run, entry != null && entry.state() == VmEntry.State.CRASHED);
                // A cloud's VMs are down for a moment in every failover, and their verdicts tell that story.
                String code = vm.state() == VmState.DOWN && !ApiRefusal.RECOVERY_OFF.is(vm.code()) ? vm.code() : "";
                if (!code.isEmpty() && !code.equals(run.downCode)) {
                    tracker.emit(Kind.VM_DOWN, run.host, id, run.incident, "It stays down. Reason: " + vm.reason());
                }
                run.downCode = code;
            } else if (vm.state() == VmState.RUNNING && (entry == null || entry.state() == VmEntry.State.RUNNING)) {
                running(id, run, new HostId(vm.host()), view, catalog);
            }
        });
        restarted
                .entrySet()
                .removeIf(one -> !vms.containsKey(one.getKey())
                        || (!one.getValue().cannotWrite()
                                && view.nowNs() - one.getValue().atNs() > FIRST_WRITES_NS));
        restarted.replaceAll((id, known) -> writes(id, Objects.requireNonNull(vms.get(id)), known));
        // A VM that its owner has stopped is remembered, so that its start on another host is told.
        runs.forEach((id, run) ->
                run.wasOff |= !vms.containsKey(id) && catalog.vm(id).isPresent() && catalog.isStopped(id));
        runs.entrySet()
                .removeIf(run -> !vms.containsKey(run.getKey())
                        && (!run.getValue().end.isEmpty()
                                || !view.state().lastKnown().containsKey(run.getKey())));
    }

    private Restarted writes(VmId id, VmCondition vm, Restarted known) {
        boolean cannotWrite = CellConditions.cannotWrite(vm);
        if (cannotWrite == known.cannotWrite() || (!cannotWrite && vm.state() != VmState.RUNNING)) {
            return known;
        }
        HostId host = new HostId(vm.host());
        if (cannotWrite) {
            tracker.emit(
                    Kind.VM_DOWN, host, id, known.incident(), "It cannot write. " + CellConditions.diskTrouble(vm));
        } else {
            tracker.emit(Kind.VM_UP, host, id, known.incident(), "It can write again, on " + host + ".");
        }
        return new Restarted(known.incident(), known.atNs(), cannotWrite);
    }

    private void stopped(VmId vm, Run run, boolean hasCrashed) {
        if (run.end.isEmpty()) {
            run.incident = hasCrashed ? null : tracker.of(run.host, vm);
            run.end = run.incident != null
                    ? "its host" + run.incident.record.verb()
                    : hasCrashed ? "it crashed" : "it ended without a shutdown";
            tracker.emit(Kind.VM_ENDED, run.host, vm, run.incident, "It stopped, because " + run.end + ".");
        }
    }

    private void running(VmId vm, Run run, HostId host, CellView view, Catalog catalog) {
        VmEntry entry = catalog.vm(vm).orElse(null);
        boolean hasMoved = !host.equals(run.host);
        // A restart can take less time than lies between two looks.
        boolean hasCrashed = entry != null
                && run.entry != null
                && entry.crashes() > run.entry.crashes()
                && !entry.at().equals(run.entry.at());
        Optional<Boolean> cameLive = hasMoved ? cameLive(vm, host, view) : Optional.empty();
        if (hasCrashed || (hasMoved && tracker.of(run.host, vm) != null && !cameLive.orElse(false))) {
            stopped(vm, run, hasCrashed);
        }
        if (hasMoved) {
            String why = entry == null ? "" : whyMoved(catalog.origin(entry), run.host, host);
            String how = "It runs on " + host;
            if (!run.end.isEmpty() || !cameLive.orElse(true)) {
                how = (run.end.isEmpty() && run.wasOff ? "It was started on " : "It was restarted on ")
                        + host
                        + (run.end.isEmpty() ? "" : ", because " + run.end);
            } else if (run.isMigrating || cameLive.isPresent() || !why.isEmpty()) {
                how = "It migrated to " + host + " without a restart" + why;
            }
            tracker.emit(Kind.VM_MOVED, run.host, vm, run.incident, how + ". It was on " + run.host + ".");
        } else if (!run.end.isEmpty()) {
            String text = "It runs again, on " + host + ". It was restarted, because " + run.end + ".";
            tracker.emit(Kind.VM_UP, host, vm, run.incident, text);
        }
        if (run.incident != null) {
            restarted.put(vm, new Restarted(run.incident, view.nowNs(), false));
        }
        Run next = new Run(host);
        next.entry = entry;
        runs.put(vm, next);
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

    /** Empty unless recovery has made the move. */
    private static String whyMoved(VmOrigin origin, HostId from, HostId to) {
        if (!origin.from().host().equals(from)
                || !origin.to().equals(to)
                || origin.homes().isEmpty()) {
            return "";
        }
        if (origin.homes().contains(new VmOrigin.Home(to, VmOrigin.Cause.REQUESTED))) {
            return ", because an operator asked for that host";
        }
        if (origin.homes().stream().anyMatch(home -> home.host().equals(to))) {
            return ", to return to the host that it had left";
        }
        boolean isDegraded = origin.homes().contains(new VmOrigin.Home(from, VmOrigin.Cause.FAILURE));
        return isDegraded ? ", because its host was degraded" : ", because its host was drained or shutting down";
    }

    private void failures(Catalog catalog) {
        Map<VmId, List<VmFailure>> now = new HashMap<>();
        for (VmEntry entry : catalog.wanted()) {
            for (VmFailure failure : entry.failures()) {
                now.put(entry.vm(), entry.failures());
                if (isNews(failure, failures.getOrDefault(entry.vm(), List.of()))) {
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
