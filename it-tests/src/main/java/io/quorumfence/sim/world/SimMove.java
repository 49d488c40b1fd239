package io.quorumfence.sim.world;

import io.quorumfence.model.VmId;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A live migration between two hosts whose hooks ask, as libvirt does it. The destination's hook asks for a reservation
 * and then for the process that takes the guest in. That process is there with the source's until the guest has gone
 * over, and whichever is left over ends a while later. No hook on the source is asked.
 */
public final class SimMove {
    /** libvirt's default keepalive closes a connection that has been silent for so many seconds. */
    private static final int KEEPALIVE_SECONDS = 30;

    private final SimHost from;
    private final SimHost to;
    private final VmId vm;
    /** From the first yes to the second question. */
    private final long prepareNs;

    /** From the second yes to the process. */
    private final long execNs;
    /** From there to the guest's move. */
    private final long copyNs;
    /** The source's process outlives the move by so much. */
    public long confirmNs = 50 * SimCell.MILLI;

    public boolean breaks;
    /** The source gets no answer, and resumes the guest instead of ending its process. */
    public boolean losesAnswer;

    /** Takes the place of {@link #copyNs}. */
    private @Nullable SimTransfer transfer;

    private boolean isOver;

    public SimMove(SimHost from, SimHost to, VmId vm, long prepareNs, long execNs, long copyNs) {
        this.from = from;
        this.to = to;
        this.vm = vm;
        this.prepareNs = prepareNs;
        this.execNs = execNs;
        this.copyNs = copyNs;
    }

    /** A migration whose memory takes the time that its size, its link and its guest make it take. */
    SimMove(SimTransfer transfer, long prepareNs, long execNs) {
        this(transfer.from, transfer.to, transfer.vm, prepareNs, execNs, 0);
        this.transfer = transfer;
    }

    public void begin() {
        boolean possible = from != to && from.vms.isRunning(vm) && !from.vms.isArriving(vm) && isMovable();
        if (!possible || from.vms.isHandedOver(vm) || to.vms.isRunning(vm) || !from.vms.leaving.add(vm)) {
            return;
        }
        if (transfer != null && to.vms.libvirtHangs) {
            // libvirtd prepares the destination and calls its hook, so nothing begins. The source's agent gives up.
            from.after(KEEPALIVE_SECONDS * 1_000 * SimCell.MILLI, this::over);
            return;
        }
        // The first question of a slow migration comes before libvirt has a domain.
        boolean hasDomain = to.up && to.responds() && prepareNs < 1_000 * SimCell.MILLI;
        long mine = hasDomain ? to.vms.comes(vm) : 0;
        if (hasDomain && mine == 0) {
            over();
            return;
        }
        to.note("a migration of " + vm + " from " + from.id + " begins");
        watchDestination(to.boots, 0);
        to.vms.hook.askStart(vm, Optional.of(from), yes -> {
            if (yes.isPresent()) {
                to.after(prepareNs, () -> prepare(yes.get(), mine == 0 ? to.vms.comes(vm) : mine));
                return;
            }
            to.note("the hook refuses the migration of " + vm);
            if (to.vms.isStarting(vm, mine)) {
                to.vms.fails(vm);
            }
            over();
        });
    }

    /** Every other step runs on the destination. If that is lost, the source fails the job and keeps the guest. */
    private void watchDestination(int boot, int silentSeconds) {
        if (isOver || !from.vms.leaving.contains(vm)) {
            return;
        }
        boolean isLost = silentSeconds >= KEEPALIVE_SECONDS || (to.responds() && to.boots != boot);
        if (isLost && (transfer == null || !transfer.hangs())) {
            from.note("the migration of " + vm + " has lost its destination");
            breaks = true;
            over();
        } else {
            from.after(
                    1_000 * SimCell.MILLI,
                    () -> watchDestination(boot, to.responds() && !isDeaf() ? 0 : silentSeconds + 1));
        }
    }

    /** Libvirt refuses a VM with a local disk or a block job. */
    private boolean isMovable() {
        SimRecovery recovery = from.cell.recovery;
        return recovery == null
                || recovery.domains(from)
                        .running(vm)
                        .filter(spec ->
                                spec.disk().isOn(to) && !recovery.domains(from).hasJob(vm))
                        .isPresent();
    }

    private void prepare(long reservation, long mine) {
        if (!to.vms.isStarting(vm, mine)) {
            over();
            return;
        }
        to.vms.hook.askArrival(vm, reservation, yes -> {
            if (!to.vms.isStarting(vm, mine)) {
                over();
            } else if (yes.isEmpty()) {
                to.vms.fails(vm);
                over();
            } else {
                to.after(execNs, () -> arrive(mine));
            }
        });
    }

    private void arrive(long mine) {
        if (to.vms.isStarting(vm, mine)) {
            to.vms.arrives(vm, from, transfer);
            if (transfer == null) {
                to.after(copyNs, this::goOver);
            } else {
                transfer.begin(this::goOver);
            }
        } else {
            over();
        }
    }

    /** The source may migrate it again. */
    private void over() {
        if (!isOver) {
            isOver = true;
            from.vms.leaving.remove(vm);
            if (transfer != null) {
                transfer.end();
            }
        }
    }

    private boolean isDeaf() {
        return transfer != null && from.cell.recovery != null && from.cell.recovery.links.deaf.contains(to);
    }

    private void goOver() {
        if (isDeaf() && transfer != null) {
            if (transfer.isComplete() && !isOver && from.responds() && from.vms.isRunning(vm)) {
                transfer.handOver();
            }
            to.after(1_000 * SimCell.MILLI, this::goOver);
            return;
        }
        if (!to.vms.comesFrom(vm, from)) {
            over();
            return;
        }
        boolean whole = !breaks
                && (transfer == null || transfer.isComplete())
                && !from.freezer.isClosed()
                && !to.freezer.isClosed()
                && from.responds()
                && from.vms.isRunning(vm)
                && !from.vms.isHandedOver(vm);
        if (transfer != null && (whole || transfer.hasSentFinish())) {
            finish(transfer, whole);
            return;
        }
        over();
        if (!whole) {
            to.after(to.cell.upTo(3_000 * SimCell.MILLI), () -> {
                if (to.vms.comesFrom(vm, from)) {
                    to.vms.stop(vm);
                }
            });
            return;
        }
        if (from.cell.recovery != null) {
            from.cell.recovery.intents.placedByOwner(vm);
        }
        confirm();
        to.vms.resume(vm);
    }

    /** The destination takes Finish, perhaps after the source has given up. The guest stays paused there. */
    private void finish(SimTransfer ordered, boolean isAwaited) {
        SimRecovery recovery = Objects.requireNonNull(from.cell.recovery);
        SimTransfer.Finish finish = recovery.links.finishes.get();
        ordered.handOver();
        ordered.isFinished = true;
        ordered.cutOffUntilNs = from.cell.time.nowNs() + finish.cutOffNs();
        if (isAwaited && finish.answer() == SimTransfer.Answer.ARRIVES) {
            over();
            ordered.confirm();
            confirm();
            return;
        }
        recovery.links.lostFinishes++;
        from.note("the answer to Finish for " + vm + " is lost: " + finish.answer());
        recovery.domains(from)
                .stored(vm)
                .ifPresent(spec -> recovery.domains(to).stored.put(vm, spec));
        ordered.isHeld = isAwaited && finish.answer() == SimTransfer.Answer.OUTLIVES_LIBVIRT;
        boolean waits = isAwaited && finish.answer() == SimTransfer.Answer.LOST;
        from.after(waits ? KEEPALIVE_SECONDS * 1_000 * SimCell.MILLI : 0, this::over);
    }

    private void confirm() {
        from.vms.handOver(vm, to);
        from.after(confirmNs, () -> {
            if (losesAnswer) {
                from.vms.takeBack(vm);
            } else if (from.vms.isHandedOver(vm)) {
                from.vms.stop(vm);
            }
        });
    }
}
