package io.quorumfence.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether a storage that runs on a host can do without that host now. Plans and reboots use it; no verdict rests on it.
 *
 * @param storage Ceph, DRBD or etcd
 * @param spare how many of the storage's hosts may be down at once, this one included; null if that is not known
 * @param why the reason for a {@code spare} of 0, or why it is not known and the remedy. Empty while the agent is still
 *     asking
 * @param resync null unless the storage is restoring copies
 * @param node this host's name in the storage; empty unless peers name it in {@code needs}
 * @param needs the nodes without which the storage would stop on this host, which they cannot always see themselves
 * @param quorumStorage the id of the quorum storage that it holds; null if it can hold VM disks too
 */
public record Redundancy(
        String storage,
        @Nullable Integer spare,
        String why,
        @Nullable Resync resync,
        String node,
        List<String> needs,
        @Nullable String quorumStorage) {

    /** @param unit MiB or objects */
    public record Resync(long left, String unit) {}

    public Redundancy {
        needs = List.copyOf(needs);
    }

    /** Of a storage that can hold VM disks. */
    public Redundancy(
            String storage,
            @Nullable Integer spare,
            String why,
            @Nullable Resync resync,
            String node,
            List<String> needs) {
        this(storage, spare, why, resync, node, needs, null);
    }

    /** The same answer, for a storage that holds this quorum storage and no VM disks. */
    public Redundancy holdingOnly(StorageId id) {
        return new Redundancy(storage, spare, why, resync, node, needs, id.value());
    }

    public static Redundancy unknown(String storage, String why) {
        return new Redundancy(storage, null, why, null, "", List.of());
    }

    /** @param whyNone kept only if nothing is spare */
    public static Redundancy of(String storage, int spare, String whyNone, @Nullable Resync resync) {
        return new Redundancy(storage, Math.max(0, spare), spare > 0 ? "" : whyNone, resync, "", List.of());
    }
}
