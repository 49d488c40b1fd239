package io.quorumfence.coordinator.reboot.core;

/** How far one host has come in a rolling reboot. The host itself stores it, so that any other can continue. */
public enum RebootStage {
    /** The operator's command has not run yet. */
    DUE,
    RUNNING,
    /** The command failed or was cut short. */
    FAILED,
    /** The command has succeeded. */
    PREPARED,
    SHUTTING_DOWN,
    /** The host has booted since it was told to. */
    BOOTED,
    DONE,
    /** The host cannot be asked. */
    UNKNOWN
}
