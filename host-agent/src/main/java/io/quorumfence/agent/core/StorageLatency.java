package io.quorumfence.agent.core;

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
    private static final int SIGHTING_ROUNDS = 2 * (OPS_BETWEEN_BEATS + 1);
    /** One record decision that has to wait for two others, with the beats between. */
    private static final int DECISION_ROUNDS = 3 * (OPS_BETWEEN_BEATS + 1);

    private StorageLatency() {}

    /** Takes the shorter of the last two rounds, so that a single stall does not count as slow storage. */
    static void measure(AgentState s, Lane lane) {
        long roundNs = Math.min(lane.lastWriteNs, lane.latencyNs);
        lane.lastWriteNs = lane.latencyNs;
        lane.slowRoundNs = roundNs > s.timing.beatNs() / 4 ? roundNs : 0;
    }

    /** The round time of the slowest open storage, which any majority may need; 0 when all are fast. */
    static long slowRoundNs(AgentState s) {
        long slowestNs = 0;
        for (Lane lane : s.lanes.values()) {
            slowestNs = Math.max(slowestNs, lane.open ? lane.slowRoundNs : 0);
        }
        return slowestNs;
    }

    /** Extra time for another host's next beat to be seen here. */
    static long sightingDelayNs(AgentState s) {
        return SIGHTING_ROUNDS * slowRoundNs(s);
    }

    /** Extra time for one change of the record. */
    static long decisionDelayNs(AgentState s) {
        return DECISION_ROUNDS * slowRoundNs(s);
    }
}
