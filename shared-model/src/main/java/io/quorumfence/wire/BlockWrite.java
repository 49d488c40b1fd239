package io.quorumfence.wire;

/**
 * A block that is ready for a storage worker or a setup command to write to a quorum storage, and its place. The array
 * is handed over, not copied: the receiver must not change it.
 *
 * @param stamp what a reader will find there once the write has landed
 */
public record BlockWrite(long offset, byte[] bytes, Entry.Stamp stamp) {}
