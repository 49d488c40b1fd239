package io.quorumfence.agent.vm.core.migration;

/** What to do next about a migration. Its supervisor repeats a pause or abort that had no effect. */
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

    /** An adopted migration is over. Find out whether the VM has left, and end the order. */
    record Ended() implements MigrationStep {}
}
