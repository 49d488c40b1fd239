package io.quorumfence.config;

import io.quorumfence.model.StorageId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One quorum storage: a raw block device, a file below a shared mount, or a place in a service.
 *
 * @param mount the directory that must be a mount point before anything is written; empty for a device
 * @param remote how to reach the service; {@code path} then only names the place
 */
public record StorageSpec(
        StorageId id, String path, Optional<String> mount, StorageCare care, Optional<RemoteStorage> remote) {
    /** A file or a device. */
    public StorageSpec(StorageId id, String path, Optional<String> mount, StorageCare care) {
        this(id, path, mount, care, Optional.empty());
    }

    /** A place in a service. */
    public StorageSpec(StorageId id, RemoteStorage remote, StorageCare care) {
        this(id, remote.place(), Optional.empty(), care, Optional.of(remote));
    }

    /** One whose loss costs no VM anything. */
    public StorageSpec(StorageId id, String path, Optional<String> mount) {
        this(id, path, mount, StorageCare.PLAIN);
    }

    /** Whether a VM's disk lies there, as far as paths tell; what none of them covers is on no storage we know. */
    public boolean holds(String disk) {
        return places().stream().anyMatch(place -> isAtOrBelow(disk, place));
    }

    List<String> places() {
        return Stream.concat(mount.stream(), care.vmDisks().stream()).toList();
    }

    static boolean isAtOrBelow(String path, String place) {
        return path.equals(place) || path.startsWith(place.endsWith("/") ? place : place + "/");
    }
}
