package io.quorumfence.agent.vm.core.shutdown;

import io.quorumfence.agent.vm.core.catalog.HostCatalog;
import io.quorumfence.agent.vm.core.run.Jobs;
import io.quorumfence.agent.vm.core.run.VmTracker;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides how long this host holds up its shutdown while coordinators migrate its VMs away. */
public final class HostShutdown {
    /** Without a poll for this long, no coordinator runs. */
    private static final long UNPOLLED_NS = TimeUnit.SECONDS.toNanos(10);

    /** How long it waits for a coordinator that neither orders a migration nor says that none will follow. */
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(30);

    private final HostCatalog catalog;
    private final VmTracker tracker;
    private final Jobs jobs;
    private final CellShutdown cell;
    private RecoveryCalls.@Nullable Shutdown state;
    private long polledUntilNs = Long.MIN_VALUE;
    private long busyNs;

    public HostShutdown(HostCatalog catalog, VmTracker tracker, Jobs jobs, CellShutdown cell) {
        this.cell = cell;
        this.catalog = catalog;
        this.tracker = tracker;
        this.jobs = jobs;
    }

    /** VMs that cannot migrate, and restart elsewhere, also count as having left for maintenance. */
    public void begin(boolean powersOff, long nowNs) {
        state = new RecoveryCalls.Shutdown(powersOff, true);
        busyNs = nowNs;
        for (VmEntry entry : catalog.entries().wanted()) {
            if (tracker.runsHere(entry) && !jobs.isMigrating(entry.vm())) {
                catalog.noteMove(entry, entry.at().host(), true);
                forgetAborts(entry);
            }
        }
    }

    /**
     * A migration that was aborted weeks ago must not cost the VM a shutdown now. On a drained host the abort belongs
     * to this maintenance, and another try would only delay it.
     */
    private void forgetAborts(VmEntry entry) {
        if (!catalog.entries().isDrained(entry.at().host())
                && entry.failures().stream().anyMatch(failure -> failure.abort().isPresent())) {
            catalog.count(entry, VmEntry::cleared);
        }
    }

    /** Takes no more migrations: a guest that is asked to shut down during one would stay off on its destination. */
    public void proceed() {
        if (state != null) {
            state = new RecoveryCalls.Shutdown(state.powersOff(), false);
        }
    }

    /** Whether the shutdown must still wait. The adapter asks several times a second. */
    public boolean waits(long nowNs) {
        if (cell.isUnderWay()) {
            return cell.needsHost();
        }
        if (!jobs.asked.isEmpty()) {
            busyNs = nowNs;
        }
        if (!jobs.migrating.isEmpty()) {
            busyNs = nowNs;
            return true;
        }
        if (nowNs > polledUntilNs || nowNs - busyNs > IDLE_NS) {
            proceed();
        }
        return hasBegun() && !isProceeding();
    }

    public boolean hasBegun() {
        return state != null;
    }

    /** The revision of the cell's order that this host obeys. A reboot obeys none: the host's return would end it. */
    public Optional<Long> cellOrder() {
        return Optional.ofNullable(cell.taken())
                .filter(any -> cell.isUnderWay() && (state == null || state.powersOff()))
                .map(taken -> taken.order().revision());
    }

    public boolean isProceeding() {
        return state != null && !state.waits();
    }

    /** Answers a coordinator's poll. */
    public RecoveryCalls.@Nullable Shutdown polled(long nowNs) {
        polledUntilNs = nowNs + UNPOLLED_NS;
        return state;
    }
}
