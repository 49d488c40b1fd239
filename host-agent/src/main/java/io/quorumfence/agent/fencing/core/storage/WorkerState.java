package io.quorumfence.agent.fencing.core.storage;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.StorageId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One quorum storage as this host uses and sees it. At most one operation is in flight, ever. Other components can only
 * read a worker; {@link WorkerStates} changes it.
 */
public final class WorkerState {
    /** What the operation in flight is for. */
    public enum Purpose {
        BEAT,
        SCAN,
        MAIL,
        BALLOT,
        LOOK,
        SEAL
    }

    final StorageId id;
    boolean open;
    boolean busy;
    /** Shut until this process ends. */
    boolean isOver;

    long op;
    long opStartedNs;
    Purpose purpose = Purpose.SCAN;

    long beatCounter;
    long beatTermsVersion;

    /** Start of the newest operation that renewed: write and mailbox read both finished here, clean (rule 6). */
    long cleanStartNs = Timing.NEVER;

    long okTermsVersion;
    long okEndNs = Timing.NEVER;
    long latencyNs;
    /** Whether the operation in flight writes. */
    boolean writes;
    /** Duration of the last writing operation that succeeded. */
    long lastWriteNs;
    /** What a writing operation takes. */
    long roundNs;
    /** What a writing operation takes on a slow storage; 0 on a fast one. See {@link StorageLatency}. */
    long slowRoundNs;
    /** Operations started since the last beat. */
    int opsSinceBeat;
    /** When the beats of the other hosts were last read here. */
    long beatsReadNs = Timing.NEVER;

    long nextBeatNs = Timing.NEVER;
    /** The last beat did not count: a claim stood. */
    boolean wasHeld;

    long nextScanNs = Timing.NEVER;
    long notBeforeNs = Timing.NEVER;
    boolean mailUnreadable;
    List<MailEntry> mail = List.of();
    final Map<HostId, Sighting> sightings = new HashMap<>();
    String detail = "opening";

    /** For the alerts. Unlike {@link #okEndNs}, it counts no read as a success while writes fail. */
    final RecurringJob job;

    long writeFailedNs = Timing.NEVER;

    WorkerState(StorageId id) {
        this.id = id;
        job = new RecurringJob("use storage " + id);
        job.due(Timing.NEVER);
    }

    /** Whether a write and a read after it ended well here within the window. */
    public boolean serves(long windowNs, long nowNs) {
        long limitNs = windowNs + StorageLatency.BEAT_GAP_ROUNDS * slowRoundNs;
        return open && nowNs - cleanStartNs <= limitNs && nowNs - okEndNs <= limitNs;
    }

    public @Nullable Sighting sighting(HostId host) {
        return sightings.get(host);
    }

    public StorageId id() {
        return id;
    }

    public boolean isOpen() {
        return open;
    }

    public boolean isBusy() {
        return busy;
    }

    public boolean isOver() {
        return isOver;
    }

    public Purpose purpose() {
        return purpose;
    }

    public boolean wasHeld() {
        return wasHeld;
    }

    public List<MailEntry> mail() {
        return mail;
    }

    public String detail() {
        return detail;
    }

    /** For how long the storage has not served this host, beyond what a slow one needs. */
    public long unusableNs(long nowNs) {
        return job.waitedNs(nowNs) - slowRoundNs;
    }

    /** The last error since it served; empty if it just does not answer. */
    public Optional<String> error() {
        return job.error();
    }

    public long opStartedNs() {
        return opStartedNs;
    }

    public long okEndNs() {
        return okEndNs;
    }

    public long latencyNs() {
        return latencyNs;
    }

    public long slowRoundNs() {
        return slowRoundNs;
    }

    public long roundNs() {
        return roundNs;
    }

    public long beatsReadNs() {
        return beatsReadNs;
    }

    public long nextBeatNs() {
        return nextBeatNs;
    }

    public long beatCounter() {
        return beatCounter;
    }

    /** Whether this operation is the one in flight. */
    public boolean awaits(long operation) {
        return busy && op == operation;
    }

    /** Whether the worker can take an operation now. */
    public boolean isReady(long nowNs) {
        return open && !busy && nowNs >= notBeforeNs;
    }

    /** What two writing operations may take here. */
    public long twoWritesNs() {
        return 2 * Math.max(slowRoundNs, lastWriteNs);
    }

    /** Whether the next beat on this slow storage may still wait for a failover. */
    public boolean mayMakeWay(long nowNs) {
        return slowRoundNs > 0 && nowNs - cleanStartNs < StorageLatency.FAILOVER_ROUNDS * slowRoundNs;
    }

    /**
     * On slow storage a beat is due most of the time, so mailbox and record operations get a fixed share of the worker.
     * A beat with news waits for one of them at most.
     */
    public boolean mayPostponeBeat(boolean owed) {
        int share = owed || nextBeatNs == Timing.NEVER ? 1 : StorageLatency.OPS_BETWEEN_BEATS;
        return slowRoundNs != 0 && opsSinceBeat < share;
    }
}
