package io.quorumfence.config;

import io.quorumfence.model.recovery.RecoveryCalls;
import java.time.Duration;

/**
 * The {@code recovery} section of one cell.
 *
 * @param reserveMemoryMiB memory of each host that is not given to VMs
 * @param memoryCommitPercent how much of the rest the configured memory of its VMs may add up to
 * @param slowStorage storage latency from which starts are spaced out
 * @param migrationPlane empty for the agents' first plane
 */
public record RecoverySettings(
        Mode mode,
        int reserveMemoryMiB,
        int memoryCommitPercent,
        Duration slowStorage,
        RecoveryCalls.Transport migrationTransport,
        String migrationPlane,
        boolean migrationUnsafe,
        Moves moves) {
    /**
     * Which migrations no operator has to ask for, and how far any migration may go.
     *
     * @param stableFor how long a host must be sound after a failure before its VMs return
     * @param maxPause the longest pause of a guest at the end of its migration
     */
    public record Moves(ReturnVms returnVms, Duration stableFor, boolean migrateAtShutdown, Duration maxPause) {
        public static final Moves NONE = new Moves(ReturnVms.NEVER, Duration.ofMinutes(10), false);

        public Moves(ReturnVms returnVms, Duration stableFor, boolean migrateAtShutdown) {
            this(
                    returnVms,
                    stableFor,
                    migrateAtShutdown,
                    Duration.ofMillis(RecoveryCalls.Migrate.Limits.DRAIN.maxPauseMs()));
        }
    }

    /** When VMs return to their hosts by themselves. */
    public enum ReturnVms {
        NEVER,
        MAINTENANCE,
        /** Also after a failure. */
        ALWAYS
    }

    /** What the coordinator does in the cell. */
    public enum Mode {
        OFF,
        /** Plans and drains, and restarts nothing. */
        MANUAL,
        RESTART
    }

    /** What the configured memory of a host's VMs may add up to. */
    public long commitLimitMiB(long totalMiB) {
        return (totalMiB - reserveMemoryMiB) * memoryCommitPercent / 100;
    }

    public static RecoverySettings standard(Mode mode) {
        return new RecoverySettings(
                mode, 512, 100, Duration.ofMillis(500), RecoveryCalls.Transport.SSH, "", false, Moves.NONE);
    }
}
