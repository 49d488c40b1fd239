package io.quorumfence.agent.recovery.core;

/** What the adapter does next about a migration. The core repeats a pause or abort that had no effect. */
public sealed interface MigrationStep {
    /** Set libvirt's maximum downtime. */
    record AllowPause(long pauseMs) implements MigrationStep {}

    /**
     * Abort libvirt's job. qemu lifts the throttle when its migration has ended.
     *
     * @param disconnect qemu waits for the destination, so also close its migration connections
     */
    record Abort(String why, boolean disconnect) implements MigrationStep {}

    /** Keep qemu from raising the throttle above this. */
    record LimitThrottle(int percent) implements MigrationStep {
        /** qemu's own limit. */
        public static final int NONE = 99;
    }

    /** An {@link VmMover#adopt adopted} migration is over. Find out whether the VM has left, and end the order. */
    record Ended() implements MigrationStep {}
}
