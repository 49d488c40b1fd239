package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How often starts or migrations of a VM failed in one way on one destination, and the latest reason.
 *
 * @param abortedBy null unless the latest of these migrations was aborted
 * @param blamesDestination the agent aborted it because the destination took no memory
 */
public record VmFailure(
        HostId host,
        Kind kind,
        int count,
        String reason,
        UnknownFields unknown,
        @Nullable Abort abortedBy,
        boolean blamesDestination) {
    /** Reads the fields as {@link CatalogCodec} spells them. */
    public VmFailure(HostId host, Kind kind, int count, String reason, UnknownFields unknown) {
        this(
                host,
                kind,
                count,
                reason,
                unknown,
                CatalogCodec.abort(kind, reason),
                CatalogCodec.blamesDestination(host, kind, reason));
    }

    public VmFailure(HostId host, Kind kind, int count, String reason) {
        this(host, kind, count, reason, UnknownFields.NONE);
    }

    /** What failed. */
    public enum Kind {
        /** libvirt could not start it. */
        START,
        /** qemu could not lock a disk image. The lock of a dead NFSv4 client ends with its lease. */
        IMAGE_LOCK,
        /** The destination was not ready, which says nothing about the VM. */
        REFUSED,
        MIGRATION
    }

    /**
     * Who aborted a migration. Only the reasons {@link #unreached} and {@link #unready} blame the destination.
     *
     * <p>It counts as {@link #TRIES} failures, after which a 0.4 coordinator does not try that destination again.
     */
    public enum Abort {
        /** The source's agent: the migration made no progress, or throttled the guest for too long. */
        AGENT,
        /** Somebody else, as with {@code virsh domjobabort}. */
        OPERATOR;

        static final int TRIES = 2;

        /** Begins the agent's reason if the destination has stopped taking memory. */
        public static String unreached(HostId destination) {
            return CatalogCodec.unreached(destination);
        }

        /** Begins the agent's reason if the destination never began to take memory. */
        public static String unready(HostId destination) {
            return CatalogCodec.unready(destination);
        }

        /** The reason of the failure that records this abort. */
        public String reason(String why) {
            return CatalogCodec.reason(this, why);
        }
    }

    /** Who aborted the latest of these migrations; empty if it failed in another way. */
    public Optional<Abort> abort() {
        return Optional.ofNullable(abortedBy);
    }
}
