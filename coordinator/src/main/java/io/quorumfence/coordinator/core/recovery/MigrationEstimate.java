package io.quorumfence.coordinator.core.recovery;

/**
 * How long it takes to migrate some VMs of one host, if their guests are idle. Immutable.
 *
 * @param bytes the memory that is still to be sent
 */
public record MigrationEstimate(long durationMs, long bytes, long bytesPerSecond, Basis basis) {
    /** Where the rate comes from. */
    public enum Basis {
        /** The host's latest migration. */
        MEASURED,
        /** The speed that the network devices report. */
        LINK,
        /** Neither is known. */
        ASSUMED
    }
}
