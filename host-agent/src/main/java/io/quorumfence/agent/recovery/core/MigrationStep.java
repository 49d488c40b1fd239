package io.quorumfence.agent.recovery.core;

/** What the adapter does next about a migration. The core repeats a step that has had no effect. */
public sealed interface MigrationStep {
    /** Set libvirt's maximum downtime. */
    record AllowPause(long pauseMs) implements MigrationStep {}

    /**
     * Abort libvirt's job. qemu lifts the throttle when its migration has ended.
     *
     * @param disconnect an earlier abort has not ended it, so also close qemu's migration connections
     */
    record Abort(String why, boolean disconnect) implements MigrationStep {}

    /** An {@link VmMover#adopt adopted} migration is over. Find out whether the VM has left, and end the order. */
    record Ended() implements MigrationStep {}
}
