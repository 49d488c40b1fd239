package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.CHECKPOINTED;
import static io.quorumfence.agent.storage.StorageBench.H1;
import static io.quorumfence.agent.storage.StorageBench.H2;
import static io.quorumfence.agent.storage.StorageBench.H3;
import static io.quorumfence.agent.storage.StorageBench.KEY;
import static io.quorumfence.agent.storage.StorageBench.S1;
import static io.quorumfence.agent.storage.StorageBench.S2;
import static io.quorumfence.agent.storage.StorageBench.S3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.Slot;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.Ballot;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.wire.Ballots;
import io.quorumfence.wire.BlockAudit;
import io.quorumfence.wire.Entry;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.MacKey;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.StorageBlocks;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Records that are larger than a ballot block. */
@Timeout(120)
class CheckpointsTest {
    private final MemoryStorage storage = new MemoryStorage(CHECKPOINTED.size());
    private final BusyRecord record = new BusyRecord(1, S1);
    private StorageBench bench;
    private StorageBlocks blocks;

    @BeforeEach
    void open(@TempDir Path directory) {
        bench = new StorageBench(directory);
        blocks = new StorageBlocks(KEY, storage.format(bench.config(H1, S1), CHECKPOINTED));
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private static Map<HostId, Slot<BallotBlock>> run(WorkerSession session, StorageCommand command) throws Exception {
        StorageObservation.BallotsRead read = (StorageObservation.BallotsRead) session.run(command);
        assertThat(read.io().ok()).as(read.io().detail()).isTrue();
        return read.blocks();
    }

    private static Map<HostId, Slot<BallotBlock>> vote(WorkerSession session, BallotBlock block) throws Exception {
        return run(session, new StorageCommand.BallotRound(S1, 1, block));
    }

    private static Map<HostId, Slot<BallotBlock>> read(WorkerSession session) throws Exception {
        return run(session, new StorageCommand.ReadBallots(S1, 1));
    }

    @Test
    void hostsThatTakeTurnsShareOneCheckpointAndWriteItOnce() throws Exception {
        List<WorkerSession> hosts = List.of(storage.open(bench, H1), storage.open(bench, H2), storage.open(bench, H3));
        vote(hosts.get(0), BallotBlock.of(record.next(3000, 0)));
        List<Long> slots = new ArrayList<>();
        storage.script =
                write -> (!write.stamp().equals(Entry.Stamp.NONE) || slots.add(write.offset())) && storage.land(write);
        for (int start = 0; start < 18; start++) {
            WorkerSession host = hosts.get(start % 3);
            read(host);
            vote(host, record.accepted(1, 1));
            vote(host, BallotBlock.of(record.next(0, 0)));
        }
        assertThat(slots).hasSize(4).doesNotHaveDuplicates();
        long before = storage.operations;
        vote(hosts.get(0), record.accepted(1, 1));
        read(hosts.get(1));
        assertThat(storage.operations - before).isEqualTo(2);
    }

    @Test
    void anOutdatedBlockNeedsNoCheckpointButAVoteForTheOpenVersionIsRead() throws Exception {
        BallotBlock outdated = record.accepted(500, 0);
        WorkerSession first = storage.open(bench, H1);
        vote(first, outdated);
        BallotBlock open = record.accepted(500, 0);
        BallotBlock promise = new BallotBlock(open.decided(), new Ballot(9, 2), Ballot.ZERO, Optional.empty());
        vote(storage.open(bench, H2), open);
        vote(storage.open(bench, H3), promise);
        assertThat(read(first)).isEqualTo(Map.of(H1, Slot.of(outdated), H2, Slot.of(open), H3, Slot.of(promise)));
        destroyCheckpoints(0);
        assertThat(read(storage.open(bench, H3)))
                .isEqualTo(
                        Map.of(H1, Slot.of(BallotBlock.of(open.decided())), H2, Slot.of(open), H3, Slot.of(promise)));
    }

    @Test
    void theNewestBlockWithoutItsCheckpointIsUnknownUntilItsHostWritesAgain() throws Exception {
        vote(storage.open(bench, H1), record.accepted(500, 0));
        destroyCheckpoints(0);
        WorkerSession reader = storage.open(bench, H2);
        assertThat(read(reader)).containsEntry(H1, Slot.unreadable());
        BallotBlock again = record.accepted(0, 0);
        vote(storage.open(bench, H1), again);
        assertThat(read(reader)).containsEntry(H1, Slot.of(again));
    }

    private void destroyCheckpoints(int host) {
        for (int copy = 0; copy < Layout.COPIES; copy++) {
            storage.bytes[(int) CHECKPOINTED.checkpoint(host, copy).offset() + 100] ^= 1;
        }
    }

    /** A reader may be slow, or fail, between the block and its checkpoint. */
    @Test
    void aLateOldCopyNeverSpeaksForANewerOneWhoseCheckpointWasMissed() throws Exception {
        WorkerSession writer = storage.open(bench, H1);
        vote(writer, record.accepted(1, 0));
        ByteBuffer old = storage.at(CHECKPOINTED.ballot(0));
        vote(writer, record.accepted(500, 0));
        ByteBuffer seen = storage.at(CHECKPOINTED.ballot(0)).put(0, old, 0, CHECKPOINTED.ballotBlock());
        Ballots.Source<RuntimeException> failingSlots =
                range -> Optional.of(seen).filter(any -> range.equals(CHECKPOINTED.ballot(0)));
        assertThat(new Ballots(blocks).open(0, seen, failingSlots).slot()).isEqualTo(Slot.unreadable());
        vote(writer, record.accepted(500, 0));
        assertThat(new Ballots(blocks).open(0, seen, storage::read).slot()).isEqualTo(Slot.unreadable());
    }

    @Test
    void aRecordBeyondTheRoomIsRefusedAndNothingIsWritten() throws Exception {
        WorkerSession writer = storage.open(bench, H1);
        byte[] before = storage.bytes.clone();
        StorageObservation answer = writer.run(new StorageCommand.BallotRound(S1, 1, record.accepted(10_000, 0)));
        assertThat(((StorageObservation.BallotsRead) answer).io().detail()).contains("holds 524288");
        assertThat(Arrays.equals(storage.bytes, before)).isTrue();
    }

    @Test
    void verifyNamesADamagedCheckpointAndANewAgentRepairsIt() throws Exception {
        bench.format(CHECKPOINTED, S1);
        BallotBlock block = record.accepted(500, 0);
        try (StorageAgent agent = bench.agent(H2, S1).opened(S1)) {
            agent.vote(S1, block);
        }
        try (RandomAccessFile file = new RandomAccessFile(bench.file(S1).toFile(), "rw")) {
            file.seek(CHECKPOINTED.checkpoint(1, 0).offset());
            file.writeLong(0);
        }
        assertThat(bench.verified(S1).ballots()).containsEntry(1, block);
        assertThat(bench.verified(S1).faults())
                .extracting(BlockAudit.Fault::block)
                .containsExactly("checkpoint of h2, copy 0");
        bench.agent(H2, S1).opened(S1).vote(S1, block);
        assertThat(bench.verified(S1).faults()).isEmpty();
    }

    @Test
    void aRepairedStorageGetsEveryHostsLargeVote() throws Exception {
        bench.format(CHECKPOINTED, S1, S2, S3);
        BusyRecord busy = new BusyRecord(2, S1, S2, S3);
        BallotBlock first = busy.accepted(800, 0);
        BallotBlock second = busy.accepted(800, 100);
        try (StorageAgent h2 = bench.agent(H2, S1, S2, S3).opened(S1, S2, S3);
                StorageAgent h3 = bench.agent(H3, S1, S2, S3).opened(S1, S2, S3)) {
            h2.vote(S2, first);
            h3.vote(S3, second);
        }
        bench.format(new InitPlan(bench.config(H1, S1, S2, S3), Set.of(S1), CHECKPOINTED, true, 1));
        StorageReading repaired = bench.verified(S1);
        assertThat(repaired.faults()).isEmpty();
        assertThat(repaired.ballots()).containsEntry(1, first).containsEntry(2, second);
        assertThat(bench.verified(S2).ballots().get(0))
                .isEqualTo(new BallotBlock(
                        second.decided(), new Ballot(1 + BallotFence.ROUNDS, 0), Ballot.ZERO, Optional.empty()));
    }

    @Test
    void aLargeVoteSurvivesAChangeOfTheKey() throws Exception {
        bench.format(CHECKPOINTED, S1);
        BallotBlock block = record.accepted(500, 0);
        try (StorageAgent agent = bench.agent(H1, S1).opened(S1)) {
            agent.vote(S1, block);
        }
        MacKey next = MacKey.ofHex("6b".repeat(32));
        MacKeys both = new MacKeys(next, List.of(KEY.writing()));
        for (HostId host : List.of(H1, H2, H3)) {
            StorageAgent agent = bench.agent(host, host.value(), both, S1).opened(S1);
            agent.goodBeat(S1);
            agent.goodBeat(S1);
        }
        StorageRekey rekey = new StorageRekey(bench.config(H1, S1), both, StorageBench.NATIVES, bench.run("rekey"));
        assertThat(rekey.change(bench.spec(S1)).waiting()).isEmpty();
        StorageReading reading = new StorageReader(MacKeys.of(next), StorageBench.NATIVES, Duration.ofMinutes(1))
                .read(bench.spec(S1), StorageReader.Depth.ALL);
        assertThat(reading.faults()).isEmpty();
        assertThat(reading.ballots()).containsEntry(0, block);
    }
}
