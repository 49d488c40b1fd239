package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.H1;
import static io.quorumfence.agent.storage.StorageBench.H2;
import static io.quorumfence.agent.storage.StorageBench.H3;
import static io.quorumfence.agent.storage.StorageBench.KEY;
import static io.quorumfence.agent.storage.StorageBench.S1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.wire.BlockAudit;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.StorageBlocks;
import io.quorumfence.wire.StorageHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class CellMigrationTest {
    private static final Layout OLD = new Layout(3, 32 * 1024);
    private static final Layout NEW = new Layout(4, 8192, 12_288, 64 * 1024, OLD.size());
    private static final MailEntry MAIL = new MailEntry(H1, H2, 1, new FenceToken(9), MailStage.HOLD, 1);

    private final MemoryStorage storage = new MemoryStorage(NEW.size());
    private final BallotBlock vote = new BusyRecord(1, S1).accepted(200, 0);
    private StorageBench bench;
    private StorageHeader header;

    @BeforeEach
    void open(@TempDir Path temporary) throws IOException {
        bench = new StorageBench(temporary);
        header = storage.format(bench.config(H1, S1), OLD);
        // The blocks are in memory; the migration still looks at the file for room.
        Files.createFile(bench.file(S1));
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private void migrate() throws Exception {
        new CellMigration(bench.config(H3, S1), KEY, line -> {}, span -> {}).migrate(old -> NEW, List.of(storage));
    }

    private static boolean beats(WorkerSession session, long sequence) throws Exception {
        StorageCommand command = new StorageCommand.BeatRound(S1, 1, StorageBench.beat(H1, sequence));
        return ((StorageObservation.BeatRoundDone) session.run(command)).io().ok();
    }

    private WorkerSession atWork() throws Exception {
        WorkerSession session = storage.open(bench, H1);
        session.run(new StorageCommand.MailRound(S1, 1, H2, MAIL));
        session.run(new StorageCommand.BallotRound(S1, 2, vote));
        assertThat(beats(session, 1)).isTrue();
        return session;
    }

    private void assertMigratedWithBeat(long sequence) throws Exception {
        assertThat(BlockAudit.header(KEY, storage.at(Layout.header()))).isEmpty();
        StorageSurvey survey =
                StorageSurvey.of(storage, bench.spec(S1), KEY, List.of(H1, H2, H3), storage.bytes.length);
        assertThat(survey.found()).contains(header.with(NEW));
        assertThat(survey.torn()).isZero();
        assertThat(survey.ballots()).containsEntry(0, vote);
        assertThat(survey.beats()).containsEntry(0, StorageBench.beat(H1, sequence));
        assertThat(survey.mails().values()).containsExactly(MAIL);
    }

    @Test
    void keepsEveryBeatThatCountedWhileItRan() throws Exception {
        WorkerSession session = atWork();
        long[] sequence = {1, 1};
        storage.script = write -> {
            Predicate<BlockWrite> script = storage.script;
            storage.script = storage::land;
            try {
                sequence[1] = beats(session, ++sequence[0]) ? sequence[0] : sequence[1];
            } catch (Exception e) {
                throw new AssertionError(e);
            }
            storage.script = script;
            return storage.land(write);
        };
        migrate();
        storage.script = storage::land;
        assertThat(sequence[1]).isGreaterThan(1).isLessThan(sequence[0]);
        assertMigratedWithBeat(sequence[1]);
        assertThatThrownBy(() -> beats(session, 100)).hasMessageContaining("has format 2 now");
        assertThat(beats(storage.open(bench, H1), 101)).isTrue();
    }

    /** Each of two runs ends at every one of its writes in turn, which is torn; the third finishes. */
    @Test
    void survivesInterruptionsAtEveryWrite() throws Exception {
        atWork();
        byte[] before = storage.bytes.clone();
        int points = 0;
        for (boolean reached = true; reached; points++) {
            for (int second : new int[] {0, 1, 2, 5}) {
                System.arraycopy(before, 0, storage.bytes, 0, before.length);
                reached = isInterruptedAt(points);
                isInterruptedAt(second);
                storage.script = storage::land;
                migrate();
                assertMigratedWithBeat(1);
            }
        }
        assertThat(points).isGreaterThan(8);
    }

    private boolean isInterruptedAt(int point) throws Exception {
        AtomicInteger left = new AtomicInteger(point);
        storage.script = write -> {
            if (left.getAndDecrement() > 0) {
                return storage.land(write);
            }
            storage.tear(write);
            return false;
        };
        try {
            migrate();
            return false;
        } catch (StorageInitException e) {
            assertThat(e).hasMessageEndingWith("run 'qf-agent record migrate' again");
            return true;
        }
    }

    @Test
    void anInterruptedRunKeepsAgentsAndStorageInitOff() throws Exception {
        atWork();
        assertThat(isInterruptedAt(4)).isTrue();
        assertThatThrownBy(() -> storage.open(bench, H1)).hasMessageContaining("record migrate");
        Files.write(bench.file(S1), storage.bytes);
        assertThatThrownBy(() -> bench.format(S1)).hasMessageContaining("is in use");
        assertThat(bench.verified(S1).problem()).contains("record migrate");
    }

    @Test
    void refusesWhileAMembersLastBeatIsFromAnOldAgent() throws Exception {
        atWork();
        StorageBlocks blocks = new StorageBlocks(KEY, header);
        storage.land(blocks.sealOwnBeat(1, 0, 5, StorageBench.beat(H2, 1), BeatMarks.NONE));
        storage.land(blocks.sealBeat(1, 1, 6, StorageBench.beat(H2, 2), BeatMarks.NONE));
        byte[] before = storage.bytes.clone();
        assertThatThrownBy(this::migrate)
                .hasMessageStartingWith("hosts [h2] last ran an agent that cannot read format 2");
        assertThat(Arrays.equals(storage.bytes, before)).isTrue();
        storage.open(bench, H2).run(new StorageCommand.BeatRound(S1, 1, StorageBench.beat(H2, 3)));
        migrate();
        assertMigratedWithBeat(1);
    }

    @Test
    void aStorageThatWasRolledBackToFormat1IsNoticed() throws Exception {
        WorkerSession session = atWork();
        assertThat(beats(session, 2)).isTrue();
        byte[] backup = storage.bytes.clone();
        migrate();
        assertThat(beats(storage.open(bench, H1), 3)).isTrue();
        System.arraycopy(backup, 0, storage.bytes, 0, backup.length);
        assertThatThrownBy(() -> storage.open(bench, H1)).hasMessageContaining("went back in time");
    }

    @Test
    void refusesLessRoomThanThereIs() {
        CellMigration migration = new CellMigration(bench.config(H3, S1), KEY, line -> {}, span -> {});
        assertThatThrownBy(
                        () -> migration.migrate(old -> new Layout(4, 8192, 4096, 8192, Layout.PAIR), List.of(storage)))
                .hasMessageEndingWith("as with --capacity 3 --ballot-block 32; nothing was changed");
    }
}
