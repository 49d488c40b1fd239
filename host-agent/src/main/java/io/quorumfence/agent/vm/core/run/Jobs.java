package io.quorumfence.agent.vm.core.run;

import io.quorumfence.agent.vm.core.catalog.Scan;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.StopCalls;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The starts, stops, resets and migrations that this agent has under way. They run beside the scans. */
public final class Jobs {
    /** The longest that a routine check waits while the host {@link #isCrowded}. Its starts may hang. */
    public static final long CROWDED_PAUSE_NS = TimeUnit.SECONDS.toNanos(20);

    private static final int CROWD = 4;

    public final Set<VmId> starting = new HashSet<>();
    /** The VMs whose starts wait for their turn. The hook treats a start of these as anybody's. */
    public final Set<VmId> queued = new HashSet<>();

    public final Set<VmId> resetting = new HashSet<>();
    public final Set<VmId> receiving = new HashSet<>();
    public final Map<VmId, Migrate> migrating = new TreeMap<>();
    public final Handovers handovers = new Handovers();
    public final Map<VmId, PendingStop> stopping = new TreeMap<>();

    /** Those of {@link #stopping} that the agent has not given up asking. */
    public final Set<VmId> asked = new HashSet<>();

    /** Those of {@link #stopping} that the agent has begun to stop by force, unless that has failed. */
    public final Set<VmId> forced = new HashSet<>();

    /** Those of {@link #migrating} that go on although they were aborted. */
    public final Set<VmId> ignoringAbort = new HashSet<>();
    /** The VMs whose qemu does not answer, or ignores an abort. Their jobs hold up no other VM's. */
    public final Set<VmId> stuck = new HashSet<>();

    /** The VMs that this agent has paused, because another qemu has their disk or runs them. */
    public final Set<VmId> secondWriters = new HashSet<>();
    /** Those of {@link #secondWriters} that another qemu runs. The catalog must not get this host's copy. */
    public final Set<VmId> secondCopies = new HashSet<>();

    private final Map<VmId, Long> endedNs = new HashMap<>();

    public void ended(VmId vm, long nowNs) {
        starting.remove(vm);
        receiving.remove(vm);
        migrating.remove(vm);
        ignoringAbort.remove(vm);
        endedNs.put(vm, nowNs);
    }

    /** Whether the host starts so many VMs that its routine checks must leave them the processors and libvirt. */
    public boolean isCrowded() {
        return starting.size() + queued.size() >= CROWD;
    }

    public boolean isMigrating(VmId vm) {
        return migrating.containsKey(vm);
    }

    /** Whether the scan may show the VM as it was before or during a job. */
    public boolean hasOvertaken(VmId vm, Scan scan) {
        return starting.contains(vm)
                || receiving.contains(vm)
                || endedNs.getOrDefault(vm, Long.MIN_VALUE) >= scan.begunNs();
    }

    public void scanned(Scan scan) {
        endedNs.values().removeIf(atNs -> atNs < scan.begunNs());
    }

    /** Stops asking these guests. One that is already shutting down still gets its restart. */
    public void withdrawStops(Predicate<StopCalls.Stop> which, long nowNs) {
        stopping.replaceAll(
                (vm, stop) -> which.test(stop.order()) ? stop.unforced(0, Math.min(nowNs, stop.deadlineNs())) : stop);
    }

    /** However its qemu then ends, the VM stays off. */
    public boolean isStoppedByOperator(VmId vm) {
        PendingStop stop = stopping.get(vm);
        return stop != null && stop.order().plan() == null;
    }

    /** Whether recovery has asked the guest to shut down, and means to start it again. */
    public boolean restarts(VmId vm) {
        PendingStop stop = stopping.get(vm);
        return stop != null && stop.order().plan() != null && !stop.isWithdrawn();
    }
}
