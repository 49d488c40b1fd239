package io.quorumfence.agent.recovery.core.step;

import io.quorumfence.agent.recovery.core.MigrationStep;
import io.quorumfence.agent.recovery.core.RecoveryCore;
import io.quorumfence.agent.recovery.core.VmMover;
import io.quorumfence.agent.recovery.core.step.Call.Failure;
import io.quorumfence.agent.recovery.core.step.HostCommand.Steer;
import io.quorumfence.agent.recovery.host.Handover;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.VmFailure;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Takes one migration through the steps of {@link VmMover}. No call to libvirt can hold up a deadline. */
final class Migration {

    private static final long PUBLICATION_NS = 10 * Agenda.SECOND;
    private static final long OUTCOME_NS = 2 * Agenda.SECOND;
    private static final String UNSUPERVISED = "it hung, or throttled the guest by more than "
            + VmMover.THROTTLE_LIMIT_PERCENT + " %, while the agent was not running";
    private static final Failure MISSED = Failure.of("it failed or was aborted, and the agent missed libvirt's reason"
            + " because it restarted; see the VM's log in /var/log/libvirt/qemu");

    private final HostId self;
    private final Agenda agenda;
    private final VmMover mover;
    private final Scans scans;
    private final Migrate order;
    private final VmId vm;
    private final String name;
    /** At most one call of each kind is under way. */
    private final Set<Steer.Means> steering = new HashSet<>();

    private boolean hasReturned;
    private Optional<Failure> result = Optional.empty();

    Migration(HostId self, Agenda agenda, RecoveryCore core, Scans scans, Migrate order) {
        this.self = self;
        this.agenda = agenda;
        this.scans = scans;
        this.order = order;
        mover = core.mover();
        vm = order.vm();
        name = core.nameOf(vm);
    }

    /** Begins with a fresh description of the VM, which the destination has to have. */
    void begin() {
        scans.refresh(vm);
        require(scans.next(), "libvirt on " + self + " did not describe the VM", () -> {
            mover.send(order);
            String unconfirmed = order.destination() + " did not confirm the VM's autostart and snapshots";
            require(() -> mover.isReceived(order), unconfirmed, this::migrate);
        });
    }

    private void migrate() {
        Handover handover = mover.handover(order, agenda.nowNs);
        SwitchOver switchOver = new SwitchOver(agenda, mover, scans, handover);
        agenda.attempt(new HostCommand.MigrateVm(handover), failure -> {
            switchOver.callEnded(failure.isEmpty());
            // Neither a shutdown of this host nor another try should overtake the outcome.
            agenda.await(switchOver::hasTried, OUTCOME_NS, () -> {
                hasReturned = true;
                result = failure;
            });
        });
        switchOver.begin();
        follow();
    }

    private void require(BooleanSupplier condition, String otherwise, Runnable then) {
        agenda.await(condition, PUBLICATION_NS, () -> {
            Optional<String> why = mover.isCurrent(order)
                    ? HostRecovery.whyDisabled(agenda)
                    : Optional.of("it has ended or was started again");
            if (why.isEmpty() && condition.getAsBoolean()) {
                then.run();
            } else {
                end(Optional.of(Failure.of(why.orElse(otherwise))));
            }
        });
    }

    /** Takes the migration over from an earlier agent process. */
    void adopt(long supervisedNs) {
        agenda.info("supervising the migration of VM " + name + " that an earlier agent process began");
        mover.adopt(order, supervisedNs, agenda.nowNs);
        follow();
    }

    private void follow() {
        agenda.await(() -> hasReturned, Agenda.SECOND, () -> {
            if (hasReturned) {
                end(result);
            } else {
                agenda.issue(
                        new HostCommand.ReadMigration(order),
                        this::supervise,
                        failure -> supervise(Hypervisor.MigrationJob.of(Hypervisor.MigrationJob.State.UNKNOWN)));
            }
        });
    }

    private void supervise(Hypervisor.MigrationJob job) {
        HostRecovery.whyDisabled(agenda).ifPresent(why -> mover.cancel(vm, why));
        MigrationStep step = mover.supervise(vm, job, agenda.nowNs).orElse(null);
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
        if (failure.isPresent() && mover.isBlocked(vm, agenda.nowNs)) {
            // The end of the migration removes the note of its connections.
            agenda.attempt(new Steer(vm, Steer.Means.DISCONNECT, 0), any -> removeNote(failure));
        } else {
            removeNote(failure);
        }
    }

    private void removeNote(Optional<Failure> failure) {
        agenda.issue(new HostCommand.EndMigration(vm), guard -> ended(failure, guard), any -> ended(failure, false));
    }

    private void ended(Optional<Failure> end, boolean wasUnsupervised) {
        scans.refresh(vm);
        Failure failure = end.orElse(null);
        if (failure == null) {
            agenda.info("migrated VM " + name + " (" + vm + ") to " + order.destination());
            mover.ended(order, Optional.empty(), agenda.nowNs);
            return;
        }
        agenda.warn("could not migrate VM " + name + " to " + order.destination() + ": "
                + (wasUnsupervised ? UNSUPERVISED : failure.why()));
        if (wasUnsupervised) {
            mover.aborted(order, VmFailure.Abort.AGENT, UNSUPERVISED, agenda.nowNs);
        } else if (failure.kind() == Failure.Kind.ABORTED) {
            String why = "libvirt's job was cancelled on " + self + ", as by virsh domjobabort";
            mover.aborted(order, VmFailure.Abort.OPERATOR, why, agenda.nowNs);
        } else {
            mover.ended(order, Optional.of(failure.why()), agenda.nowNs);
        }
    }
}
