package io.quorumfence.model;

/**
 * A fence claim that this host has seen grow older than the storm guard's window, so that it no longer counts there.
 *
 * @param life the claimed incarnation. A record that was formatted anew uses the same tokens again
 */
public record AgedClaim(FenceToken token, Incarnation life) {}
