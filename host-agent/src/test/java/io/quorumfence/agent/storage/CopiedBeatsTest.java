package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.H1;
import static io.quorumfence.agent.storage.StorageBench.H2;
import static io.quorumfence.agent.storage.StorageBench.H3;
import static io.quorumfence.agent.storage.StorageBench.S1;
import static io.quorumfence.agent.storage.StorageBench.S2;
import static io.quorumfence.agent.storage.StorageBench.S3;
import static io.quorumfence.agent.storage.StorageBench.of;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.model.Beat;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.Layout;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a storage that is made anew says of the hosts' promises. Two storages are a majority: an old beat that came to
 * this one would prove, with the storage it came from, the end of a host by terms that the host has taken back.
 */
class CopiedBeatsTest {
    @TempDir
    private Path directory;

    private StorageBench bench;

    @BeforeEach
    void aCellThatLivesAndHasLostItsFirstStorage() throws Exception {
        bench = new StorageBench(directory);
        bench.format(S1, S2, S3);
        CellRecord record = CellRecord.first(new CellId("lab1"), List.of(H1, H2, H3), List.of(S1, S2, S3))
                .withVersion(5);
        try (StorageAgent agent = bench.agent(H3, S2).opened(S2)) {
            agent.workers.execute(new StorageCommand.BallotRound(S2, 1, BallotBlock.of(record)));
            assertThat(agent.await(StorageObservation.BallotsRead.class).io().ok())
                    .isTrue();
        }
        Files.delete(bench.file(S1));
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void theNewestBeatOfEachHostIsCopiedWhereverItLies() throws Exception {
        beat(H1, S2, S3);
        beat(H2, S3, S2);

        makeFirstAnew();

        Map<HostId, Slot<Beat>> beats = bench.agent(H3, S1).opened(S1).scan(S1).beats();
        assertThat(of(H1, beats)).isEqualTo(Slot.of(StorageBench.beat(H1, 2)));
        assertThat(of(H2, beats)).isEqualTo(Slot.of(StorageBench.beat(H2, 2)));
    }

    @Test
    void theMarksOfAHostThatIsDownAreCopiedWithItsBeat() throws Exception {
        BeatMarks marks = new BeatMarks(List.of(), 9);
        try (StorageAgent agent = bench.agent(H1, S2).opened(S2)) {
            agent.ownMarks = () -> marks;
            agent.goodBeat(S2);
        }

        makeFirstAnew();

        Map<HostId, BeatMarks> read = new ConcurrentHashMap<>();
        StorageAgent reader = bench.agent(H3, S1).opened(S1);
        reader.marksRead = read::put;
        reader.scan(S1);
        assertThat(read).isEqualTo(Map.of(H1, marks));
    }

    @Test
    void nothingIsCopiedWhileTheNewestBeatMayBeOneThatCannotBeRead() throws Exception {
        beat(H1, S2, S3);
        try (RandomAccessFile file = new RandomAccessFile(bench.file(S3).toFile(), "rw")) {
            Layout.Range pair = new Layout(4, 8192).beat(0);
            file.seek(pair.offset());
            file.write(new byte[pair.length()]);
        }

        assertThatThrownBy(this::makeFirstAnew)
                .isInstanceOf(StorageInitException.class)
                .hasMessageContainingAll("storage s3", "1 of its blocks are unreadable", "nothing was changed");
    }

    private void beat(HostId host, StorageId first, StorageId second) {
        try (StorageAgent agent = bench.agent(host, first, second).opened(first, second)) {
            agent.goodBeat(first);
            agent.goodBeat(second);
        }
    }

    private void makeFirstAnew() throws IOException, StorageInitException, InterruptedException {
        bench.format(bench.plan(bench.config(H1, S1, S2, S3), false, S1));
    }
}
