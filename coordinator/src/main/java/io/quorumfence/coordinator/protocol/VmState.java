package io.quorumfence.coordinator.protocol;

/** The one state of a VM. */
public enum VmState implements Word {
    RUNNING,
    /** Its process exists, but the guest does not work: it is paused or suspended, has panicked or cannot write. */
    PAUSED,
    MIGRATING,
    /** It may still run on a host that does not answer, and nothing is about to restart it. */
    UNKNOWN,
    /** Its host has failed and is not fenced yet. It can start elsewhere after that. */
    WAITING,
    /** It has stopped, and a start is under way or will be tried again. */
    RESTARTING,
    /** It has stopped, and stays down until something changes or an operator acts. */
    DOWN,
    /** Its owner stopped it, or no host lists it any more. Lists have such a VM only on request. */
    STOPPED;

    /** A host is known to have its process. */
    public boolean isPresent() {
        return this == RUNNING || this == PAUSED || this == MIGRATING;
    }

    /** It is expected to start again without an operator. */
    public boolean awaitsRestart() {
        return this == WAITING || this == RESTARTING;
    }
}
