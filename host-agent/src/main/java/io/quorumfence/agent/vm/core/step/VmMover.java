package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.agent.vm.core.catalog.Bundle;
import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.migration.LinkRates;
import io.quorumfence.agent.vm.core.migration.MigrationStep;
import io.quorumfence.agent.vm.core.migration.MigrationSupervisor;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.core.step.Call.Failure;
import io.quorumfence.agent.vm.core.step.HostCommand.Steer;
import io.quorumfence.agent.vm.host.port.Definition;
import io.quorumfence.agent.vm.host.port.Handover;
import io.quorumfence.agent.vm.host.port.Handover.Outcome;
import io.quorumfence.agent.vm.host.port.Handover.Source;
import io.quorumfence.agent.vm.host.port.Hypervisor.MigrationJob;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Migrates VMs away from this host. libvirt migrates neither autostart nor snapshot metadata, so they travel in the
 * catalog, and whichever host has the VM afterwards applies them: the destination, or this one after a failure.
 */
final class VmMover {

    private static final int JOBS_MAX = 2;
    private static final long PUBLICATION_NS = 10 * Agenda.SECOND;
    private static final long OUTCOME_NS = 2 * Agenda.SECOND;
    private static final long RETRY_MAX_NS = 8 * Agenda.SECOND;
    /** For so long a destination that the record does not name as an owner is asked to discard its copy. */
    private static final long UNRECORDED_NS = 600 * Agenda.SECOND;

    private static final String UNSUPERVISED = "it hung, or throttled the guest by more than "
            + MigrationSupervisor.THROTTLE_LIMIT_PERCENT + " %, while the agent was not running";
    private static final Failure MISSED = Failure.of("it failed or was aborted, and the agent missed libvirt's reason"
            + " because it restarted; see the VM's log in /var/log/libvirt/qemu");

    private final Agenda agenda;
    private final RecoveryCore core;
    private final HostCatalog catalog;
    private final Jobs jobs;
    private final Scans scans;
    private final Map<VmId, MigrationSupervisor> supervisors = new TreeMap<>();
    /** The run for which each order was accepted. It is unknown for an adopted migration. */
    private final Map<VmId, VmEntry.Location> runs = new TreeMap<>();

    private final LinkRates rates = new LinkRates();
    private MigrationReport surveyed = MigrationReport.EMPTY;
    private long lastToken = Long.MIN_VALUE;

    VmMover(Agenda agenda, RecoveryCore core, Scans scans) {
        this.agenda = agenda;
        this.core = core;
        this.scans = scans;
        catalog = core.catalog;
        jobs = core.jobs;
    }

    Receipt order(Migrate order) {
        VmId vm = order.vm();
        VmEntry entry = here(vm).map(Bundle.Vm::entry).orElse(null);
        if (entry == null) {
            return new Receipt(false, "the VM does not run here");
        }
        // A coordinator may have sent the order before it learnt of the abort.
        if (entry.failures().stream()
                .anyMatch(one ->
                        one.host().equals(order.destination()) && one.abort().isPresent())) {
            return new Receipt(false, "its migration to " + order.destination() + " was aborted");
        }
        if (core.shutdown.isProceeding()) {
            return new Receipt(false, "this host is shutting its guests down");
        }
        if (jobs.asked.contains(vm)) {
            return new Receipt(false, "its guest is being shut down");
        }
        long busy = jobs.migrating.keySet().stream()
                .filter(other -> !jobs.stuck.contains(other))
                .count();
        if (core.tracker.isRestoring(vm)
                || jobs.handovers.has(vm, Outcome.OPEN)
                || jobs.handovers.has(vm, Outcome.HELD)
                || jobs.resetting.contains(vm)
                || busy >= JOBS_MAX
                || jobs.migrating.putIfAbsent(vm, order) != null) {
            return new Receipt(false, "migrations are under way");
        }
        runs.put(vm, entry.at());
        new Migration(order).describe();
        return Receipt.ACCEPTED;
    }

    /** Takes over what an earlier agent process began, and libvirt may still carry out. It precedes the first scan. */
    void adopt(List<Handover> handovers, List<HostCommand.MigrationNote> migrations) {
        handovers.forEach(handover -> new SwitchOver(handover).adopt());
        migrations.forEach(note -> new Migration(note.order()).adopt(note.supervisedNs()));
    }

    /** One migration. Its methods run in the order in which they stand. No call to libvirt can hold up a deadline. */
    private final class Migration {
        private final Migrate order;
        private final VmId vm;
        private final String name;
        /** At most one call of each kind is under way. */
        private final Set<Steer.Means> steering = new HashSet<>();

        private boolean hasReturned;
        private Optional<Failure> result = Optional.empty();

        Migration(Migrate order) {
            this.order = order;
            vm = order.vm();
            name = core.nameOf(vm);
        }

        /** Begins with a fresh description of the VM, which the destination has to have. */
        void describe() {
            scans.refresh(vm);
            require(scans.next(), "libvirt on " + core.self + " did not describe the VM", this::sendExtras);
        }

        /** Publishes the VM's origin, and its extras for the destination. */
        private void sendExtras(Bundle.Vm known) {
            catalog.noteMove(known.entry(), order.destination(), core.shutdown.hasBegun());
            Definition definition = known.definition();
            if (definition != null && !definition.extrasOrNone().sent().equals(definition.extrasOrNone())) {
                catalog.publishEdit(
                        known.entry(), definition.with(definition.extrasOrNone().sent()));
            }
            String unconfirmed = order.destination() + " did not confirm the VM's autostart and snapshots";
            require(this::isReceived, unconfirmed, this::migrate);
        }

        /** Whether the destination has the extras, or can do without. */
        private boolean isReceived() {
            Optional<Definition> definition = here(vm).map(Bundle.Vm::definition);
            return definition.filter(one -> one.extrasOrNone().inTransit()).isEmpty()
                    || catalog.isConfirmed(vm, order.destination());
        }

        private void require(BooleanSupplier condition, String otherwise, Consumer<Bundle.Vm> then) {
            agenda.await(condition, PUBLICATION_NS, () -> {
                Optional<Bundle.Vm> known = here(vm);
                Optional<String> why =
                        known.isPresent() ? agenda.whyDisabled() : Optional.of("it has ended or was started again");
                if (why.isEmpty() && condition.getAsBoolean()) {
                    then.accept(known.orElseThrow());
                } else {
                    end(Optional.of(Failure.of(why.orElse(otherwise))));
                }
            });
        }

        private void migrate(Bundle.Vm known) {
            VmEntry entry = known.entry();
            lastToken = Math.max(lastToken + 1, agenda.nowNs);
            Handover.Mark mark = new Handover.Mark(lastToken, entry.at(), entry.run());
            boolean isRunning =
                    known.definition() == null || !known.definition().paused();
            Handover handover = new Handover(order, entry.profile().name(), mark, isRunning, Outcome.OPEN);
            SwitchOver switchOver = new SwitchOver(handover);
            agenda.attempt(new HostCommand.MigrateVm(handover), failure -> {
                switchOver.callEnded(failure.isEmpty());
                // Neither a shutdown of this host nor another try should overtake the outcome.
                agenda.await(() -> switchOver.hasTried, OUTCOME_NS, () -> {
                    hasReturned = true;
                    result = failure;
                });
            });
            switchOver.begin();
            follow();
        }

        /** @param supervisedNs when the earlier process last did so. A job that began later is somebody else's */
        void adopt(long supervisedNs) {
            agenda.info("supervising the migration of VM " + name + " that an earlier agent process began");
            jobs.migrating.put(vm, order);
            supervisors.put(vm, new MigrationSupervisor(order, true, supervisedNs / Agenda.MILLI, nowMs()));
            follow();
        }

        /** Looks at the migration each second, also when libvirt does not answer. */
        private void follow() {
            agenda.await(() -> hasReturned, Agenda.SECOND, () -> {
                if (hasReturned) {
                    end(result);
                } else {
                    agenda.issue(
                            new HostCommand.ReadMigration(order),
                            this::supervise,
                            failure -> supervise(MigrationJob.of(MigrationJob.State.UNKNOWN)));
                }
            });
        }

        private void supervise(MigrationJob job) {
            supervisor().ifPresent(supervisor -> agenda.whyDisabled().ifPresent(supervisor::cancel));
            MigrationStep step = Optional.ofNullable(jobs.migrating.get(vm))
                    .flatMap(current -> measure(current, job))
                    .orElse(null);
            if (step instanceof MigrationStep.Ended) {
                agenda.issue(
                        new HostCommand.IsActive(vm),
                        isActive -> end(Optional.of(MISSED).filter(any -> isActive)),
                        failure -> end(Optional.of(failure)));
                return;
            }
            if (step instanceof MigrationStep.AllowPause allow) {
                agenda.info("the migration of VM " + name + " may now pause its guest for " + allow.pauseMs() + " ms");
                steer(Steer.Means.ALLOW_PAUSE, allow.pauseMs(), "raise the allowed pause of");
            } else if (step instanceof MigrationStep.Abort abort) {
                agenda.warn("aborting the migration of VM " + name + " to " + order.destination() + ": " + abort.why());
                steer(Steer.Means.ABORT, 0, "abort");
                if (abort.disconnect()) {
                    steer(Steer.Means.DISCONNECT, 0, "close the connections of");
                }
            } else if (step instanceof MigrationStep.LimitThrottle limit) {
                steer(Steer.Means.LIMIT_THROTTLE, limit.percent(), "limit the throttle of");
            }
            follow();
        }

        /** Gives the statistics to the supervisor, and returns what that asks for. */
        private Optional<MigrationStep> measure(Migrate current, MigrationJob job) {
            long nowMs = nowMs();
            MigrationSupervisor supervisor =
                    supervisors.computeIfAbsent(vm, id -> new MigrationSupervisor(current, false, nowMs, nowMs));
            Optional<MigrationStep> step = supervisor.step(job, nowMs);
            if (supervisor.ignoresAbort(nowMs)) {
                jobs.ignoringAbort.add(vm);
            }
            Predicate<MigrationReport.Transfer> sharesLink = transfer -> jobs.migrating.values().stream()
                    .anyMatch(other ->
                            other.vm().equals(transfer.vm()) && other.plane().equals(current.plane()));
            rates.measure(
                    current.plane(), transfers().stream().filter(sharesLink).toList(), nowMs);
            return step;
        }

        private void steer(Steer.Means means, long amount, String what) {
            if (steering.add(means)) {
                agenda.attempt(new Steer(vm, means, amount), failure -> {
                    steering.remove(means);
                    failure.ifPresent(
                            one -> agenda.warn("cannot " + what + " the migration of VM " + name + ": " + one.why()));
                });
            }
        }

        private void end(Optional<Failure> failure) {
            Runnable removeNote = () -> agenda.issue(
                    new HostCommand.EndMigration(vm), guard -> publish(failure, guard), any -> publish(failure, false));
            if (failure.isPresent()
                    && supervisor().filter(one -> one.isBlocked(nowMs())).isPresent()) {
                // qemu may still wait on its connections with the guest throttled, and only the note names them.
                agenda.attempt(new Steer(vm, Steer.Means.DISCONNECT, 0), any -> removeNote.run());
            } else {
                removeNote.run();
            }
        }

        private void publish(Optional<Failure> failure, boolean wasUnsupervised) {
            scans.refresh(vm);
            if (failure.isEmpty()) {
                agenda.info("migrated VM " + name + " (" + vm + ") to " + order.destination());
                catalog.find(vm)
                        .ifPresent(known ->
                                core.checks.left(known.entry().profile().needs(), agenda.nowNs));
            } else {
                agenda.warn("could not migrate VM " + name + " to " + order.destination() + ": "
                        + (wasUnsupervised ? UNSUPERVISED : failure.get().why()));
                here(vm).ifPresent(known ->
                        catalog.count(known.entry(), entry -> failed(entry, failure.get(), wasUnsupervised)));
                here(vm).ifPresent(known -> catalog.noteMove(known.entry(), core.self, core.shutdown.hasBegun()));
            }
            runs.remove(vm);
            supervisors.remove(vm);
            jobs.ended(vm, agenda.nowNs);
        }

        /** A failure after the agent's own abort counts as that abort, whatever libvirt calls it. */
        private VmEntry failed(VmEntry entry, Failure failure, boolean wasUnsupervised) {
            Optional<String> ownAbort = supervisor().flatMap(MigrationSupervisor::abortReason);
            if (ownAbort.isPresent() || wasUnsupervised) {
                return entry.aborted(order.destination(), VmFailure.Abort.AGENT, ownAbort.orElse(UNSUPERVISED));
            }
            String cancelled = "libvirt's job was cancelled on " + core.self + ", as by virsh domjobabort";
            return failure.kind() == Failure.Kind.ABORTED
                    ? entry.aborted(order.destination(), VmFailure.Abort.OPERATOR, cancelled)
                    : entry.failed(order.destination(), VmFailure.Kind.MIGRATION, failure.why());
        }

        /** Empty until the first look at libvirt's job. */
        private Optional<MigrationSupervisor> supervisor() {
            return Optional.ofNullable(supervisors.get(vm));
        }
    }

    /**
     * Decides on the source of a migration which copy of the guest goes on, and then releases or discards the
     * destination's (rule 13). The guest arrives paused, and libvirt resumes it here after any failure. So the
     * destination's copy may run only after libvirt here has confirmed the migration. No timer decides that.
     */
    private final class SwitchOver {

        private Handover handover;
        private boolean hasCallEnded;
        /** The destination has got the outcome, or has failed to take it. */
        private boolean hasTried;

        private long decidedNs;

        SwitchOver(Handover handover) {
            this.handover = handover;
            jobs.handovers.put(handover);
        }

        /** Call it when the migration has been ordered from libvirt. */
        void begin() {
            agenda.issue(
                    new HostCommand.ReadSource(handover, true),
                    source -> {
                        if (source == Source.CONFIRMED) {
                            decide(Outcome.LEFT);
                        } else if (!hasCallEnded) {
                            begin();
                        }
                    },
                    failure -> {});
        }

        /** Takes over from an earlier agent process. */
        void adopt() {
            if (handover.outcome() == Outcome.OPEN) {
                callEnded(false);
            } else {
                conclude();
            }
        }

        /** A failed call proves nothing, because it also fails when libvirt dies. */
        void callEnded(boolean hasSucceeded) {
            hasCallEnded = true;
            if (hasSucceeded) {
                decide(Outcome.LEFT);
            } else {
                awaitJob();
            }
        }

        private void awaitJob() {
            agenda.issue(
                    new HostCommand.ReadSource(handover, false),
                    source -> {
                        switch (source) {
                            case MIGRATING -> awaitJob();
                            case CONFIRMED -> decide(Outcome.LEFT);
                            case HELD -> decide(handover.wasRunning() ? Outcome.HELD : Outcome.STAYED);
                            case OTHER -> decide(Outcome.STAYED);
                        }
                    },
                    failure -> agenda.after(Agenda.SECOND, this::awaitJob));
        }

        private void decide(Outcome outcome) {
            if (handover.outcome() == Outcome.OPEN) {
                handover = handover.with(outcome);
                conclude();
                save();
            }
        }

        private void save() {
            jobs.handovers.put(handover);
            agenda.issue(new HostCommand.SaveHandover(handover));
            scans.soon();
        }

        private void conclude() {
            decidedNs = agenda.nowNs;
            tell(Agenda.SECOND / 2);
            if (handover.outcome() == Outcome.HELD) {
                agenda.warn("resuming VM " + handover.name() + ", which its failed migration has left paused");
                resume();
            }
        }

        /** This fails for as long as the destination's copy has a lock on an image. */
        private void resume() {
            agenda.issue(
                    new HostCommand.ResumeSource(handover),
                    any -> {
                        handover = handover.with(Outcome.STAYED);
                        save();
                    },
                    failure -> agenda.after(Agenda.SECOND, this::resume));
        }

        private void tell(long retryNs) {
            boolean hasLeft = handover.outcome() == Outcome.LEFT;
            agenda.attempt(
                    hasLeft ? new HostCommand.ReleaseCopy(handover) : new HostCommand.DiscardCopy(handover),
                    failure -> {
                        if (failure.isPresent() && !hasTried) {
                            agenda.warn("cannot " + (hasLeft ? "release" : "discard") + " the copy of VM "
                                    + handover.name() + " on "
                                    + handover.order().destination() + " yet: "
                                    + failure.get().why());
                        }
                        hasTried = true;
                        if (failure.isEmpty() || hasNoCopy()) {
                            agenda.await(this::isSettled, Agenda.YEARS, this::end);
                        } else {
                            agenda.after(retryNs, () -> tell(Math.min(RETRY_MAX_NS, 2 * retryNs)));
                        }
                    });
        }

        private boolean hasNoCopy() {
            return agenda.nowNs - decidedNs >= UNRECORDED_NS
                    && !agenda.cell()
                            .owners(handover.vm())
                            .containsKey(handover.order().destination());
        }

        /** Whether the guest has been resumed here, or the catalog has its end here. */
        private boolean isSettled() {
            return handover.outcome() == Outcome.STAYED
                    || (handover.outcome() == Outcome.LEFT
                            && catalog.entries()
                                    .vm(handover.vm())
                                    .filter(entry -> core.tracker.runsHere(entry)
                                            && entry.at().equals(handover.mark().from()))
                                    .isEmpty());
        }

        private void end() {
            jobs.handovers.remove(handover);
            agenda.issue(new HostCommand.EndHandover(handover));
        }
    }

    /** Adds the migrations under way to the host's link speeds and its VMs' sizes and refusals. */
    MigrationReport report(MigrationReport found) {
        surveyed = found;
        return new MigrationReport(transfers(), rates.addTo(found.links()), found.sizes(), found.refusals());
    }

    private List<MigrationReport.Transfer> transfers() {
        return supervisors.entrySet().stream()
                .flatMap(vm -> vm.getValue().transfer(usedBytes(vm.getKey()), nowMs()).stream())
                .toList();
    }

    /** 0 if unknown. */
    private long usedBytes(VmId vm) {
        return surveyed.sizes().stream()
                .filter(size -> size.vm().equals(vm))
                .mapToLong(size -> size.sendMiB() << 20)
                .sum();
    }

    private long nowMs() {
        return agenda.nowNs / Agenda.MILLI;
    }

    /** The VM, if the run that its order was given for goes on here. An owner's later run is not the order's. */
    private Optional<Bundle.Vm> here(VmId vm) {
        VmEntry.Location run = runs.get(vm);
        return catalog.find(vm)
                .filter(known -> core.tracker.runsHere(known.entry())
                        && (run == null || run.equals(known.entry().at())));
    }
}
