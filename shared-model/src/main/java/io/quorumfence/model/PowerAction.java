package io.quorumfence.model;

/** What a fence device is asked for. No action asks the host to shut down, and none is a power cycle. */
public enum PowerAction {
    OFF,
    /** Changes nothing. */
    STATUS,
    /** Only after a proof, and only of devices that this host has sent an off. */
    ON
}
