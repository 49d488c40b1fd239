package io.quorumfence.coordinator.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * Whether a storage that runs on a host can do without that host now.
 *
 * @param storage Ceph, DRBD or etcd
 * @param mayGo yes, no or unknown
 * @param text one sentence
 * @param resync absent unless the storage is restoring copies
 */
public record StorageAnswer(
        String host,
        String storage,
        String mayGo,
        String text,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Resync resync) {
    public static final String YES = "yes";
    public static final String NO = "no";
    public static final String UNKNOWN = "unknown";

    /** @param unit MiB or objects */
    public record Resync(long left, String unit) {}
}
