package io.quorumfence.agent.core.replica;

import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.agent.core.storage.Lane;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What this host has heard of newer records, and where it can read them. Whoever decides a version shows it in his
 * ballot block and says so in his next round, so that others read that one block; a whole pass reads the blocks of all
 * and is left for when this does not help (decision 0194).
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

    Tidings copy() {
        Tidings twin = new Tidings();
        twin.version = version;
        twin.followed = followed;
        twin.sinceNs = sinceNs;
        twin.shown = shown;
        twin.by = by;
        twin.own = own;
        twin.lookedFor.putAll(lookedFor);
        return twin;
    }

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
    boolean mayComeSoon(List<Lane> lanes, long scanNs, long nowNs) {
        long waitedNs = nowNs - sinceNs;
        if (waitedNs >= scanNs) {
            return false;
        }
        if (shown < version) {
            return waitedNs < scanNs / 2; // whoever shows it says so by then, if he lives and is heard
        }
        for (Lane lane : lanes) {
            if (lane.isOpen() && (!hasLooked(lane) || isLooking(lane))) {
                return true;
            }
        }
        return false;
    }

    private boolean hasLooked(Lane lane) {
        return lookedFor.getOrDefault(lane.id(), 0L) >= shown;
    }

    private static boolean isLooking(Lane lane) {
        return lane.isBusy() && lane.purpose() == Lane.Purpose.LOOK;
    }

    /** The host whose block an idle lane shall read to learn a newer record; once a storage. */
    @Nullable
    HostId nextLook(Lane lane, long knownVersion) {
        if (shown <= knownVersion || by == null || hasLooked(lane)) {
            return null;
        }
        lookedFor.put(lane.id(), shown);
        return by;
    }
}
