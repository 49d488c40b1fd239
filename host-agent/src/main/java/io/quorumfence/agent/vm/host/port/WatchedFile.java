package io.quorumfence.agent.vm.host.port;

/**
 * A file that changes when its VM does, as it was just before the VM was described. The stand-in compares it while no
 * agent runs.
 *
 * @param seen the time of its last modification in nanoseconds, unless the kind says otherwise
 */
public record WatchedFile(Kind kind, long seen, String path) {
    /** {@code stand_in_changes.c} knows these names. */
    public enum Kind {
        DEFINITION,
        FIRMWARE,
        /** libvirt's state of a running VM. {@code seen} is a digest of its devices and their sources. */
        STATUS,
        /** It says why the VM has ended, once the status is gone. */
        LOG
    }
}
