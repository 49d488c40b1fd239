package io.quorumfence.model;

/** What SSH fencing found on the suspect. Only the first proves its VMs gone; an unclear answer is ambiguous. */
public enum SshVerdict {
    CONFIRMED_DEAD,
    STILL_ALIVE,
    UNREACHABLE,
    AMBIGUOUS
}
