package io.quorumfence.agent.fencing.core.replica;

import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.agent.fencing.core.storage.WorkerState;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which newer versions of the cell record exist, so that this host can catch up by reading one block. A host
 * that decides a version writes it to its ballot block, and says so in its next request. Reading the blocks of all
 * hosts is left for when that does not help (decision 0194).
 */
final class Tidings {
    /** The newest version that anybody knows. */
    private long version;
    /** The newest one that this host knows, and since when it is behind without a step forward. */
    private long followed;

    private long sinceNs = Timing.NEVER;
    /** The newest one that another host's block shows, and whose. */
    private long shown;

    private @Nullable HostId by;
    /** The newest one that the own block shows. */
    private long own;
    /** By storage: the version for which the block of the host that shows it was last read there. */
    private final Map<StorageId, Long> lookedFor = new HashMap<>();

    long version() {
        return version;
    }

    long own() {
        return own;
    }

    /** Somebody knows this version, from whomever. */
    void heard(long known, long nowNs) {
        if (known > version) {
            sinceNs = version <= followed ? nowNs : sinceNs;
            version = known;
        }
    }

    void follow(long mine, long nowNs) {
        if (mine > followed) {
            followed = mine;
            sinceNs = nowNs;
        }
    }

    void shownBy(HostId host, long itsOwn) {
        if (itsOwn > shown) {
            shown = itsOwn;
            by = host;
        }
    }

    /** The own block was written with this decided version; true when it showed an older one before. */
    boolean showOwn(long decided) {
        boolean newer = decided > own;
        own = Math.max(own, decided);
        return newer;
    }

    /** Whether a newer record may come from one block yet, so that a whole pass can wait. */
    boolean mayComeSoon(List<WorkerState> workers, long scanNs, long nowNs) {
        long waitedNs = nowNs - sinceNs;
        if (waitedNs >= scanNs) {
            return false;
        }
        if (shown < version) {
            return waitedNs < scanNs / 2; // whoever shows it says so by then, if he lives and is heard
        }
        for (WorkerState worker : workers) {
            if (worker.isOpen() && (!hasLooked(worker) || isLooking(worker))) {
                return true;
            }
        }
        return false;
    }

    private boolean hasLooked(WorkerState worker) {
        return lookedFor.getOrDefault(worker.id(), 0L) >= shown;
    }

    private static boolean isLooking(WorkerState worker) {
        return worker.isBusy() && worker.purpose() == WorkerState.Purpose.LOOK;
    }

    /** The host whose block an idle worker shall read to learn a newer record; once a storage. */
    @Nullable
    HostId nextLook(WorkerState worker, long knownVersion) {
        if (shown <= knownVersion || by == null || hasLooked(worker)) {
            return null;
        }
        lookedFor.put(worker.id(), shown);
        return by;
    }
}
