package io.quorumfence.model;

/**
 * A host's newest incarnation in the cell record, from which agents learn who has joined and who still counts.
 *
 * @param gone this incarnation is proven to have stopped, so the host counts in no majority until it rejoins (rule 15)
 */
public record HostEntry(HostId host, Incarnation incarnation, boolean gone) {}
