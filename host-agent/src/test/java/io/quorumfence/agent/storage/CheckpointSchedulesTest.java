package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.H1;
import static io.quorumfence.agent.storage.StorageBench.KEY;
import static io.quorumfence.agent.storage.StorageBench.S1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.wire.Ballots;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.Entry;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.StorageBlocks;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * One host writes large ballot blocks through its real worker session, while writes fail, tear and land late and its
 * agent restarts. At every moment, also in the middle of a write, readers with and without a cache get a block that was
 * written, and none older than the last acknowledged.
 */
class CheckpointSchedulesTest {
    private static final Layout LAYOUT = new Layout(3, 8192, 4096, 64 * 1024, Layout.PAIR);
    private static final int ROUNDS = 25;

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void readersAlwaysGetTheAcknowledgedBlockOrANewerOne(int seed, @TempDir Path directory) throws Exception {
        Schedule schedule = new Schedule(seed, new StorageBench(directory));
        for (int round = 0; round < ROUNDS; round++) {
            schedule.round();
        }
        assertThat(schedule.checkpointWrites).isPositive();
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("qf.seeds", 12));
    }

    private static final class Schedule {
        private final Random random;
        private final StorageBench bench;
        private final MemoryStorage storage = new MemoryStorage(LAYOUT.size());
        private final StorageBlocks blocks;
        private final Ballots cachingReader;
        private final BusyRecord record;
        /** The last acknowledged block and all that were tried since. */
        private final List<BallotBlock> allowed = new ArrayList<>();

        private WorkerSession session;
        private @Nullable BlockWrite late;
        /** Two copies bear one late write. The first write of a new agent repairs what it did. */
        private boolean lateIsSpent;

        private boolean lateInLastRound;
        private int checkpointWrites;

        Schedule(int seed, StorageBench bench) throws Exception {
            random = new Random(31L * seed * 1_000_003);
            this.bench = bench;
            record = new BusyRecord(seed, S1);
            blocks = new StorageBlocks(KEY, storage.format(bench.config(H1, S1), LAYOUT));
            cachingReader = new Ballots(blocks);
            allowed.add(read(cachingReader).slot().value().orElseThrow());
            storage.hidesFailedStep = seed % 3 == 0;
            storage.script = this::step;
            session = storage.open(bench, H1);
        }

        void round() throws Exception {
            boolean restarted = random.nextInt(4) == 0;
            if (restarted) {
                // Only a predecessor's last operation outlives it. A worker takes anything older for a rollback.
                late = lateInLastRound ? late : null;
                session = storage.open(bench, H1);
            }
            lateInLastRound = false;
            session.run(new StorageCommand.ReadBallots(S1, 1));
            BallotBlock block = nextBlock();
            allowed.add(block);
            if (((StorageObservation.BallotsRead) session.run(new StorageCommand.BallotRound(S1, 2, block)))
                    .io()
                    .ok()) {
                allowed.retainAll(List.of(block));
                lateIsSpent &= late != null || !restarted;
                if (late != null && (!restarted || random.nextBoolean())) {
                    storage.land(late);
                    late = null;
                }
            }
            check();
        }

        /** Small steps, steps that need a new checkpoint, and now and then a record that needs none. */
        private BallotBlock nextBlock() {
            int starts = random.nextInt(3) == 0 ? random.nextInt(4) : 150 + random.nextInt(100);
            int ends = random.nextInt(8) == 0 ? record.vms() : Math.max(0, record.vms() + starts - 400);
            return random.nextBoolean() ? record.accepted(starts, ends) : BallotBlock.of(record.next(starts, ends));
        }

        private boolean step(BlockWrite write) {
            checkpointWrites += write.stamp().equals(Entry.Stamp.NONE) ? 1 : 0;
            ByteBuffer before = storage.at(new Layout.Range(write.offset(), write.bytes().length));
            storage.tear(write);
            check();
            int fate = random.nextInt(20);
            if (fate <= 1) {
                storage.land(new BlockWrite(write.offset(), before.array(), write.stamp()));
            }
            if (fate == 1 && !lateIsSpent && !storage.hidesFailedStep) {
                late = write;
                lateInLastRound = true;
                lateIsSpent = true;
            }
            if (fate >= 4) {
                storage.land(write);
                check();
            }
            return fate > 4;
        }

        private void check() {
            for (Ballots reader : List.of(cachingReader, new Ballots(blocks))) {
                Entry<BallotBlock> entry = read(reader);
                assertThat(entry.slot().value().filter(allowed::contains).isPresent())
                        .as("version %s %s", entry.slot().value().map(BallotBlock::ballotVersion), entry.detail())
                        .isTrue();
            }
        }

        private Entry<BallotBlock> read(Ballots reader) {
            return reader.open(0, storage.at(LAYOUT.ballot(0)), range -> Optional.of(storage.at(range)));
        }
    }
}
