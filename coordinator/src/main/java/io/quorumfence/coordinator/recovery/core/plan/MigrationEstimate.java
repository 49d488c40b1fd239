package io.quorumfence.coordinator.recovery.core.plan;

/**
 * How long some idle VMs of one host take to migrate, so that an operator can plan the time for a drain. Immutable.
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
