package io.quorumfence.agent.fencing.core.replica;

import io.quorumfence.record.CellRecord;

/** Gives a replica a record without a read. */
public final class ReplicaFixture {
    private ReplicaFixture() {}

    public static void seed(RecordReplica replica, CellRecord record) {
        replica.register.seed(record);
    }
}
