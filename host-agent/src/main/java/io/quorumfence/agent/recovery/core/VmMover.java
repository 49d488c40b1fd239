package io.quorumfence.agent.recovery.core;

import io.quorumfence.agent.recovery.core.migration.LinkRates;
import io.quorumfence.agent.recovery.core.migration.MigrationSupervisor;
import io.quorumfence.agent.recovery.core.run.Jobs;
import io.quorumfence.agent.recovery.core.run.VmTracker;
import io.quorumfence.agent.recovery.host.Definition;
import io.quorumfence.agent.recovery.host.Handover;
import io.quorumfence.agent.recovery.host.Hypervisor.MigrationJob;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Admits and supervises migrations. libvirt migrates neither autostart nor snapshot metadata, so they travel in the
 * catalog, and whichever host has the VM afterwards applies them: the destination, or this one after a failure.
 */
public final class VmMover {
    /** No guest stays throttled by more than this for a minute. */
    public static final int THROTTLE_LIMIT_PERCENT = 80;

    private static final int JOBS_MAX = 2;

    private final HostCatalog catalog;
    private final VmTracker tracker;
    private final Jobs jobs;
    private final HostChecks checks;
    private final HostShutdown shutdown;
    private final Map<VmId, MigrationSupervisor> supervisors = new TreeMap<>();
    /** The run for which each order was accepted. It is unknown for an adopted migration. */
    private final Map<VmId, VmEntry.Location> runs = new TreeMap<>();

    private final LinkRates rates = new LinkRates();
    private MigrationReport surveyed = MigrationReport.EMPTY;
    private long lastToken = Long.MIN_VALUE;

    VmMover(HostCatalog catalog, VmTracker tracker, Jobs jobs, HostChecks checks, HostShutdown shutdown) {
        this.shutdown = shutdown;
        this.checks = checks;
        this.catalog = catalog;
        this.tracker = tracker;
        this.jobs = jobs;
    }

    public List<Migrate> underWay() {
        return List.copyOf(jobs.migrating.values());
    }

    /**
     * After an accepted order the adapter calls {@link #send} with a fresh description, {@link #supervise} while
     * libvirt migrates, and at last {@link #ended} or {@link #aborted}.
     */
    public Receipt order(Migrate order) {
        if (here(order).isEmpty()) {
            return new Receipt(false, "the VM does not run here");
        }
        if (repeatsAborted(order)) {
            return new Receipt(false, "its migration to " + order.destination() + " was aborted");
        }
        if (shutdown.isProceeding()) {
            return new Receipt(false, "this host is shutting its guests down");
        }
        if (jobs.asked.contains(order.vm())) {
            return new Receipt(false, "its guest is being shut down");
        }
        if (tracker.isRestoring(order.vm())
                || jobs.handovers.has(order.vm(), Handover.Outcome.OPEN)
                || jobs.handovers.has(order.vm(), Handover.Outcome.HELD)
                || jobs.resetting.contains(order.vm())
                || jobs.migrating.keySet().stream()
                                .filter(vm -> !jobs.stuck.contains(vm))
                                .count()
                        >= JOBS_MAX
                || jobs.migrating.putIfAbsent(order.vm(), order) != null) {
            return new Receipt(false, "migrations are under way");
        }
        runs.put(order.vm(), here(order).orElseThrow().entry().at());
        return Receipt.ACCEPTED;
    }

    /** A coordinator may have sent the order before it learnt of the abort. */
    private boolean repeatsAborted(Migrate order) {
        return here(order).stream()
                .flatMap(known -> known.entry().failures().stream())
                .anyMatch(failure -> failure.host().equals(order.destination())
                        && failure.abort().isPresent());
    }

    /** Whether the run that the order was given for goes on here. An owner's later run is not the order's. */
    public boolean isCurrent(Migrate order) {
        return here(order).isPresent();
    }

    /** Publishes the VM's origin, and its extras for the destination. */
    public void send(Migrate order) {
        here(order).ifPresent(known -> {
            catalog.noteMove(known.entry(), order.destination(), shutdown.hasBegun());
            Definition definition = known.definition();
            if (definition != null && !definition.extrasOrNone().sent().equals(definition.extrasOrNone())) {
                catalog.publishEdit(
                        known.entry(), definition.with(definition.extrasOrNone().sent()));
            }
        });
    }

    /** Whether the migration may begin: the destination has the extras, or can do without. */
    public boolean isReceived(Migrate order) {
        Definition.Extras extras = here(order)
                .map(Bundle.Vm::definition)
                .map(Definition::extrasOrNone)
                .orElse(Definition.Extras.NONE);
        return !extras.inTransit() || catalog.isConfirmed(order.vm(), order.destination());
    }

    /** The handover of an order that {@link #isCurrent}. */
    public Handover handover(Migrate order, long nowNs) {
        Bundle.Vm known = here(order).orElseThrow();
        VmEntry entry = known.entry();
        lastToken = Math.max(lastToken + 1, nowNs);
        return new Handover(
                order,
                entry.profile().name(),
                new Handover.Mark(lastToken, entry.at(), entry.run()),
                known.definition() == null || !known.definition().paused(),
                Handover.Outcome.OPEN);
    }

    /** Call it with each new outcome, and before the first scan with those of an earlier agent process. */
    public void note(Handover handover) {
        jobs.handovers.put(handover);
    }

    /** Whether the guest has been resumed here, or the catalog has its end here. */
    public boolean isSettled(Handover handover) {
        return handover.outcome() == Handover.Outcome.STAYED
                || (handover.outcome() == Handover.Outcome.LEFT
                        && catalog.entries()
                                .vm(handover.vm())
                                .filter(entry -> tracker.runsHere(entry)
                                        && entry.at().equals(handover.mark().from()))
                                .isEmpty());
    }

    public void forget(Handover handover) {
        jobs.handovers.remove(handover);
    }

    /**
     * Takes over a migration that an earlier agent process began, and that libvirt may still carry out. Call it before
     * the first scan, and then {@link #supervise}.
     *
     * @param supervisedNs when that process last supervised it. A job that began later is somebody else's
     */
    public void adopt(Migrate order, long supervisedNs, long nowNs) {
        jobs.migrating.put(order.vm(), order);
        supervisors.put(order.vm(), new MigrationSupervisor(order, true, millis(supervisedNs), millis(nowNs)));
    }

    /** Takes the statistics of the VM's migration. Call it each second, also when libvirt has not answered. */
    public Optional<MigrationStep> supervise(VmId vm, MigrationJob job, long nowNs) {
        Migrate order = jobs.migrating.get(vm);
        if (order == null) {
            return Optional.empty();
        }
        long nowMs = millis(nowNs);
        Optional<MigrationStep> step = supervisors
                .computeIfAbsent(vm, id -> new MigrationSupervisor(order, false, nowMs, nowMs))
                .step(job, nowMs);
        rates.measure(
                order.plane(),
                transfers(nowMs).stream()
                        .filter(transfer -> underWay().stream()
                                .anyMatch(other -> other.vm().equals(transfer.vm())
                                        && other.plane().equals(order.plane())))
                        .toList(),
                nowMs);
        return step;
    }

    /** A following look aborts the migration, unless its switch-over has begun. */
    public void cancel(VmId vm, String why) {
        Optional.ofNullable(supervisors.get(vm)).ifPresent(supervisor -> supervisor.cancel(why));
    }

    /** Takes the host's link speeds and its VMs' sizes, for {@link #report}. */
    public void surveyed(List<MigrationReport.Link> links, List<MigrationReport.Size> sizes) {
        surveyed = new MigrationReport(List.of(), links, sizes);
    }

    MigrationReport report(long nowNs) {
        return new MigrationReport(transfers(millis(nowNs)), rates.addTo(surveyed.links()), surveyed.sizes());
    }

    /** Why this agent has aborted the VM's migration, if it has. */
    public Optional<String> abortReason(VmId vm) {
        return Optional.ofNullable(supervisors.get(vm)).flatMap(MigrationSupervisor::abortReason);
    }

    /**
     * Whether the VM's migration has sent nothing for some seconds. If libvirt then reports a failure, qemu may still
     * wait on its connections with the guest throttled.
     */
    public boolean isBlocked(VmId vm, long nowNs) {
        MigrationSupervisor supervisor = supervisors.get(vm);
        return supervisor != null && supervisor.isBlocked(millis(nowNs));
    }

    /** Ends the migration, with the reason if it failed. A failure after the agent's own abort counts as that abort. */
    public void ended(Migrate order, Optional<String> failure, long nowNs) {
        if (failure.isPresent()) {
            stays(order, entry -> entry.failed(order.destination(), VmFailure.Kind.MIGRATION, failure.get()), nowNs);
            return;
        }
        catalog.find(order.vm())
                .ifPresent(known -> checks.left(known.entry().profile().needs(), nowNs));
        forget(order.vm(), nowNs);
    }

    /** Ends a migration that was aborted. If {@link #supervise} asked for that, its reason counts instead. */
    public void aborted(Migrate order, VmFailure.Abort by, String why, long nowNs) {
        stays(order, entry -> entry.aborted(order.destination(), by, why), nowNs);
    }

    private void stays(Migrate order, UnaryOperator<VmEntry> failure, long nowNs) {
        Optional<String> ownAbort = abortReason(order.vm());
        here(order)
                .ifPresent(known -> catalog.count(
                        known.entry(),
                        entry -> ownAbort.map(why -> entry.aborted(order.destination(), VmFailure.Abort.AGENT, why))
                                .orElseGet(() -> failure.apply(entry))));
        here(order)
                .map(Bundle.Vm::entry)
                .ifPresent(entry -> catalog.noteMove(entry, entry.at().host(), shutdown.hasBegun()));
        forget(order.vm(), nowNs);
    }

    private void forget(VmId vm, long nowNs) {
        runs.remove(vm);
        supervisors.remove(vm);
        jobs.ended(vm, nowNs);
    }

    private List<MigrationReport.Transfer> transfers(long nowMs) {
        return supervisors.entrySet().stream()
                .flatMap(vm -> vm.getValue().transfer(usedBytes(vm.getKey()), nowMs).stream())
                .toList();
    }

    /** 0 if unknown. */
    private long usedBytes(VmId vm) {
        return surveyed.sizes().stream()
                .filter(size -> size.vm().equals(vm))
                .mapToLong(size -> size.sendMiB() << 20)
                .sum();
    }

    private static long millis(long ns) {
        return TimeUnit.NANOSECONDS.toMillis(ns);
    }

    private Optional<Bundle.Vm> here(Migrate order) {
        VmEntry.Location run = runs.get(order.vm());
        return catalog.find(order.vm())
                .filter(known -> tracker.runsHere(known.entry())
                        && (run == null || run.equals(known.entry().at())));
    }
}
