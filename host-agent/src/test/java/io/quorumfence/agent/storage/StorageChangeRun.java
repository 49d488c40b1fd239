package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.H1;
import static io.quorumfence.agent.storage.StorageBench.H2;
import static io.quorumfence.agent.storage.StorageBench.H3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.ChangeResult;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.StorageSeal;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A change of the bench's storages, carried out on h1. Real workers write what the agents would. */
final class StorageChangeRun {
    private static final BeatMarks MARKS = new BeatMarks(List.of(), 5);

    final CellRecord closed;

    private final StorageBench bench;
    private final StorageId[] old;
    private final List<StorageId> next;

    StorageChangeRun(StorageBench bench, List<StorageId> old, List<StorageId> next) {
        this.bench = bench;
        this.old = old.toArray(StorageId[]::new);
        this.next = next;
        CellRecord first = CellRecord.first(bench.config(H1, this.old).cell(), List.of(H1, H2, H3), old);
        RecordChange join = new RecordChange.Join(H2, StorageBench.beat(H2, 1).incarnation());
        try (StorageTransfer transfer = transfer()) {
            closed = after(new RecordChange.CloseStorages(next, transfer.places()), after(join, first));
        }
    }

    private static CellRecord after(RecordChange change, CellRecord record) {
        return ((ChangeResult.Applied) change.applyTo(record)).next();
    }

    StorageTransfer transfer() {
        return new StorageTransfer(
                bench.config(H1, old),
                next.stream().map(bench::spec).toList(),
                StorageBench.KEY,
                StorageBench.NATIVES,
                bench.run("change"));
    }

    Map<StorageId, Long> prepare(boolean begun) throws StorageInitException, InterruptedException {
        try (StorageTransfer transfer = transfer()) {
            return transfer.prepare(begun, System.currentTimeMillis());
        }
    }

    void fill(Map<StorageId, Long> epochs, Duration patience) throws StorageInitException, InterruptedException {
        try (StorageTransfer transfer = transfer()) {
            transfer.requireSame(epochs);
            transfer.hold(epochs);
            transfer.fill(closed, patience);
        }
    }

    /** Takes all steps, twice, and looks at an added storage as an agent does. h2 has its last beat on one storage. */
    void mustMoveTheCellTo(StorageId added) throws Exception {
        StorageId[] majority = Arrays.copyOf(old, old.length / 2 + 1);
        StorageAgent suspect = bench.agent(H2, majority).opened(majority);
        suspect.ownMarks = () -> MARKS;
        StorageAgent sealer = bench.agent(H1, majority).opened(majority);
        Map<StorageId, Long> epochs = prepare(false);
        assertThat(bench.verified(added).isReady()).isFalse();
        Beat last = StorageBench.beat(H2, 0);
        for (StorageId storage : majority) {
            last = StorageBench.of(H2, suspect.goodBeat(storage).beats())
                    .value()
                    .orElseThrow();
            sealer.vote(storage, BallotBlock.of(closed));
            sealer.workers.execute(
                    new StorageCommand.MailRound(storage, sealer.nextOp(), H2, StorageSeal.mail(closed, H1, H2)));
        }

        fill(epochs, Duration.ofMinutes(1));
        assertThat(prepare(true)).as("a repeated run formats nothing").isEqualTo(epochs);
        fill(epochs, Duration.ZERO);

        assertThat(bench.verified(added).faults()).isEmpty();
        try (StorageTransfer transfer = transfer()) {
            assertThat(transfer.nextRecord()).isEqualTo(closed);
        }
        StorageAgent moved = bench.agent(H3, added).opened(added);
        Map<HostId, BeatMarks> marks = new ConcurrentHashMap<>();
        moved.marksRead = marks::put;
        assertThat(StorageBench.of(H2, moved.goodBeat(added).beats()).value()).contains(last);
        assertThat(marks).containsEntry(H2, MARKS);
        assertThat(StorageBench.of(H1, moved.ballots(added)).value()).contains(BallotBlock.of(closed));
    }
}
