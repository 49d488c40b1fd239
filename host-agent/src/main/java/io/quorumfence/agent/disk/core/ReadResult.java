package io.quorumfence.agent.disk.core;

/** What a check of one image found, from which the disk watch decides whether a VM has lost its disk. */
public enum ReadResult {
    READ,
    /** The read returned an error of the device or its transport. */
    FAILED,
    /** DRBD has no quorum or no current data, and fails requests. */
    NO_QUORUM,
    /** The same, but DRBD holds the requests and would still write them. */
    FROZEN,
    /** The read was given up without an answer. */
    HUNG,
    /** The check says nothing about the storage, as when a file may not be opened. */
    UNKNOWN;

    public boolean isLost() {
        return this == FAILED || isQuorumLost();
    }

    public boolean isQuorumLost() {
        return this == NO_QUORUM || this == FROZEN;
    }
}
