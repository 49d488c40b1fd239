package io.quorumfence.record;

/**
 * The read or write that {@link Register} needs next from an idle storage worker, to read or decide the cell record.
 *
 * @param generation handed back with the result, so that an answer to an older phase does not count for this one
 */
public sealed interface RegisterWant {
    long generation();

    record Read(long generation) implements RegisterWant {}

    record Round(long generation, BallotBlock block) implements RegisterWant {}
}
