package io.quorumfence.model;

/**
 * How a test read of a VM disk's first block ended, which tells the core whether this host has lost that disk. A read
 * that hangs has not ended, and has no result yet.
 */
public enum DiskLook {
    READ,
    /** The kernel gave the read back with an error of the device or of the way to it. */
    LOST,
    /** Anything else, such as a file that may not be read: says nothing of the storage. */
    UNKNOWN
}
