package io.quorumfence.agent.fencing.core.storage;

/**
 * How much longer the core waits on slow storage. A round is one writing operation. The configured times already cover
 * rounds of up to a quarter of a beat. These allowances only add patience: no proof depends on them.
 */
final class StorageLatency {
    /** Record and mailbox operations that may run between two beats on a slow storage: one record decision. */
    static final int OPS_BETWEEN_BEATS = 3;
    /** From the start of one beat to the end of the next, with one round to spare. */
    static final int BEAT_GAP_ROUNDS = OPS_BETWEEN_BEATS + 3;
    /** Until a reader has seen a writer's next beat, when both are busy with the record. */
    static final int SIGHTING_ROUNDS = 2 * (OPS_BETWEEN_BEATS + 1);
    /** From the start of one beat to that of the next in a failover. Readers still see a beat in their time. */
    static final int FAILOVER_ROUNDS = SIGHTING_ROUNDS;
    /** One record decision that has to wait for two others, with the beats between. */
    static final int DECISION_ROUNDS = 3 * (OPS_BETWEEN_BEATS + 1);

    private StorageLatency() {}

    /** Takes the shorter of the last two rounds, so that a single stall does not count as slow storage. */
    static void measure(WorkerState worker, long beatNs) {
        worker.roundNs = Math.min(worker.lastWriteNs, worker.latencyNs);
        worker.lastWriteNs = worker.latencyNs;
        worker.slowRoundNs = worker.roundNs > beatNs / 4 ? worker.roundNs : 0;
    }
}
