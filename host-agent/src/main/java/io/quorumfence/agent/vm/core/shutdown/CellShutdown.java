package io.quorumfence.agent.vm.core.shutdown;

import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.core.run.PendingStop;
import io.quorumfence.agent.vm.core.run.VmTracker;
import io.quorumfence.model.recovery.PlannedStop;
import io.quorumfence.model.recovery.RecoveryCalls.Receipt;
import io.quorumfence.model.recovery.ShutdownOrder;
import io.quorumfence.model.recovery.StopCalls;
import io.quorumfence.model.recovery.StopCalls.CellOrder;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This host's part in a shutdown of the whole cell. Once it has the order, it needs no coordinator: the catalog shows
 * which guests still run on the other hosts.
 */
public final class CellShutdown {
    /** For the peers to fetch and save how the last guests have ended. */
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(3);

    /** A host needs its peers and the storages to disarm its watchdog, and they to fence one that has just died. */
    private static final long DISARM_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long LATEST_NS = TimeUnit.MILLISECONDS.toNanos(StopCalls.POWER_OFF_MS);
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(10);

    /** If the host has not begun to power off this long after it should have, it drops the order. */
    private static final long GIVE_UP_NS = TimeUnit.MINUTES.toNanos(1);

    /** The latest order, with its deadline on the monotonic clock. */
    public record Taken(CellOrder order, long deadlineNs) {}

    private final StopCalls.Boot self;
    private final HostCatalog catalog;
    private final VmTracker tracker;
    private final Jobs jobs;
    private final ShutdownBinding binding;
    private @Nullable Taken taken;
    private boolean powersOff;
    private long busyNs;
    private long giveUpNs;
    private long repeatNs;

    public CellShutdown(StopCalls.Boot self, HostCatalog catalog, VmTracker tracker, Jobs jobs) {
        this.self = self;
        this.catalog = catalog;
        this.tracker = tracker;
        this.jobs = jobs;
        binding = new ShutdownBinding(self);
    }

    public ShutdownBinding binding() {
        return binding;
    }

    /** A further order can shorten the deadline, and never extends it. */
    public Receipt order(CellOrder order, long nowNs) {
        if (order.cancelled() && !powersOff) {
            binding.end(order.revision());
        }
        if (!isForThisBoot(order)) {
            return new Receipt(order.cancelled(), "it has booted since the order was given");
        }
        if (powersOff) {
            return new Receipt(!order.cancelled(), "it is already powering off");
        }
        if (taken != null && CellOrder.ORDER.compare(order, taken.order) <= 0) {
            return new Receipt(order.cancelled() == taken.order.cancelled(), "it has a later order");
        }
        long deadlineNs = nowNs + TimeUnit.MILLISECONDS.toNanos(order.leftMs());
        adopt(
                new Taken(order, taken != null && isUnderWay() ? Math.min(deadlineNs, taken.deadlineNs) : deadlineNs),
                nowNs);
        return Receipt.ACCEPTED;
    }

    /** What the next agent process of this boot needs. */
    public @Nullable Taken taken() {
        return taken;
    }

    public void adopt(Taken next, long nowNs) {
        if (isForThisBoot(next.order)) {
            if (next.order.cancelled() && isUnderWay()) {
                spareGuests(nowNs);
            }
            taken = next;
            powersOff = false;
            busyNs = nowNs;
            repeatNs = nowNs;
            giveUpNs = next.deadlineNs + LATEST_NS + GIVE_UP_NS;
        }
    }

    /** What an owner has ordered meanwhile stands, without the force that the cell's order has added to it. */
    private void spareGuests(long nowNs) {
        jobs.withdrawStops(order -> order.destroys() && order.plan() != null, nowNs);
        jobs.stopping.replaceAll(
                (vm, stop) -> stop.order().destroys() && stop.order().deadlineMs() > 0
                        ? stop.unforced(stop.order().deadlineMs(), stop.deadlineNs())
                        : stop);
    }

    private boolean isForThisBoot(CellOrder order) {
        return order.hosts().contains(self);
    }

    public boolean isUnderWay() {
        return taken != null && !taken.order.cancelled();
    }

    /** Whether guests of the cell may still need the storage on this host. */
    public boolean needsHost() {
        return isUnderWay() && !powersOff;
    }

    /** Orders the guests that are due. Returns whether to ask for this host's power-off now. */
    public boolean step(Scan.Cell cell, boolean hostShutsDown, Consumer<StopCalls.Stop> orders, long nowNs) {
        Taken now = taken;
        if (now == null || !isUnderWay()) {
            return false;
        }
        if (nowNs >= giveUpNs && !hostShutsDown) {
            adopt(new Taken(now.order.cancellation(), now.deadlineNs), nowNs);
            return false;
        }
        // A host that is only suspected may still run its guests.
        Predicate<VmEntry> runs = entry ->
                tracker.runsHere(entry) || (entry.state() == VmEntry.State.RUNNING && !cell.isOver(entry.at()));
        stopGuests(now, runs, orders, nowNs);
        if (!jobs.starting.isEmpty()
                || !jobs.queued.isEmpty()
                || catalog.entries().wanted().stream().anyMatch(runs)) {
            busyNs = nowNs;
        }
        powersOff |= nowNs - busyNs >= (cell.anyArmed() ? DISARM_NS : SETTLE_NS) || nowNs - now.deadlineNs >= LATEST_NS;
        if (!powersOff || hostShutsDown || nowNs < repeatNs) {
            return false;
        }
        giveUpNs = Math.min(giveUpNs, nowNs + GIVE_UP_NS);
        repeatNs = nowNs + REPEAT_NS;
        return true;
    }

    private void stopGuests(Taken now, Predicate<VmEntry> runs, Consumer<StopCalls.Stop> orders, long nowNs) {
        long leftMs = Math.max(0, left(now, nowNs).leftMs());
        double elapsed = Math.max(0, 1 - (double) leftMs / Math.max(1, now.order.deadlineMs()));
        ShutdownOrder order = new ShutdownOrder(catalog.entries(), runs);
        for (VmEntry entry : catalog.entries().wanted()) {
            PendingStop known = jobs.stopping.get(entry.vm());
            boolean isOrdered =
                    known != null && known.order().destroys() && known.deadlineNs() <= Math.max(nowNs, now.deadlineNs);
            if (tracker.runsHere(entry) && !isOrdered && elapsed >= order.turn(entry)) {
                orders.accept(new StopCalls.Stop(entry.vm(), entry.at(), leftMs, true, PlannedStop.CELL_SHUTDOWN));
            }
        }
    }

    public StopCalls.Progress progress(List<StopCalls.Asked> guests, long nowNs) {
        return new StopCalls.Progress(
                self.bootId(),
                guests,
                taken == null ? null : left(taken, nowNs),
                powersOff,
                binding.memory().over(),
                binding.retried());
    }

    private static CellOrder left(Taken now, long nowNs) {
        return now.order.withLeft(TimeUnit.NANOSECONDS.toMillis(now.deadlineNs - nowNs));
    }
}
