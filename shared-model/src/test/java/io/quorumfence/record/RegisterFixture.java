package io.quorumfence.record;

import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The register of host a, in a cell of two hosts whose three storages hold the same blocks. */
abstract class RegisterFixture {
    static final HostId A = new HostId("a");
    static final HostId B = new HostId("b");
    static final StorageId S1 = new StorageId("s1");
    static final StorageId S2 = new StorageId("s2");
    static final StorageId S3 = new StorageId("s3");
    static final CellRecord FIRST = CellRecord.first(new CellId("cell"), List.of(A, B), List.of(S1, S2, S3));
    static final RecordChange JOIN = new RecordChange.Join(A, new Incarnation(1, new UUID(0, 1)));
    static final RecordChange JOIN_OF_B = new RecordChange.Join(B, new Incarnation(1, new UUID(0, 2)));

    final Register register = register(0, List.of(S1, S2, S3));
    final Map<HostId, Slot<BallotBlock>> blocks =
            new HashMap<>(Map.of(A, Slot.of(BallotBlock.of(FIRST)), B, Slot.of(BallotBlock.of(FIRST))));

    static Register register(int index, List<StorageId> storages) {
        return new Register(A, index == 0 ? List.of(A, B) : List.of(B, A), storages, BlockRoom.unknown(block -> 0));
    }

    static CellRecord next(CellRecord record, RecordChange change) {
        return ((ChangeResult.Applied) change.applyTo(record)).next();
    }

    RegisterWant want(StorageId storage) {
        return register.want(storage).orElseThrow();
    }

    /** The worker does what it was asked: it lands the block, then reads all. */
    void answer(StorageId storage, RegisterWant want, long nowNs) {
        if (want instanceof RegisterWant.Round round) {
            blocks.put(A, Slot.of(round.block()));
        }
        register.workerRead(storage, want.generation(), Map.copyOf(blocks), nowNs);
    }

    void answerBoth(long nowNs) {
        RegisterWant one = want(S1);
        RegisterWant two = want(S2);
        answer(S1, one, nowNs);
        answer(S2, two, nowNs);
    }
}
