package io.quorumfence.agent.recovery.host;

/**
 * libvirt's statistics of one outgoing migration. qemu sends memory in passes: first all of it, then what the guest has
 * changed during the previous pass.
 *
 * @param totalBytes 0 while the destination prepares for the VM
 * @param remainingBytes what is left of the current pass; it falls to almost 0 in every pass
 * @param pass 1 during the first one
 * @param allowedPauseMs qemu switches over once it can send the rest within this time
 * @param elapsedMs since libvirt began the job
 */
public record MigrationJob(
        State state,
        long totalBytes,
        long remainingBytes,
        long sentBytes,
        long dirtyBytesPerSecond,
        long pass,
        int throttlePercent,
        long allowedPauseMs,
        long elapsedMs) {
    /** qemu's allowed pause, unless somebody sets another. */
    public static final long DEFAULT_PAUSE_MS = 300;

    /** How far the migration is. Only {@link #COPYING} comes with statistics. */
    public enum State {
        /** libvirt has not answered. */
        UNKNOWN,
        /** The VM has no outgoing migration, or not yet. */
        NONE,
        COPYING,
        /** The guest is paused for the switch-over. */
        SWITCHING
    }

    /** Without statistics. */
    public static MigrationJob of(State state) {
        return new MigrationJob(state, 0, 0, 0, 0, 0, 0, 0, 0);
    }
}
