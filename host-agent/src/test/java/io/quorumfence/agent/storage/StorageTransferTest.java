package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.H1;
import static io.quorumfence.agent.storage.StorageBench.H2;
import static io.quorumfence.agent.storage.StorageBench.KEY;
import static io.quorumfence.agent.storage.StorageBench.S1;
import static io.quorumfence.agent.storage.StorageBench.S2;
import static io.quorumfence.agent.storage.StorageBench.S3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.config.CellConfig;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.StorageHeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The storage side of a change of storages, on real files and on a storage in memory that tears writes. */
@Timeout(120)
class StorageTransferTest {
    private static final StorageId S4 = new StorageId("s4");
    private static final Layout SMALL = new Layout(3, 8192, 4096, 8192, Layout.PAIR);

    private StorageBench bench;

    @BeforeEach
    void open(@TempDir Path directory) {
        bench = new StorageBench(directory);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void replacesADeadStorage() throws Exception {
        bench.format(StorageBench.CHECKPOINTED, S1, S2, S3);
        Files.delete(bench.file(S3));

        new StorageChangeRun(bench, List.of(S1, S2, S3), List.of(S1, S2, S4)).mustMoveTheCellTo(S4);
    }

    @Test
    void growsFromOneStorageOfFormat1() throws Exception {
        bench.format(S1);

        new StorageChangeRun(bench, List.of(S1), List.of(S1, S2, S3)).mustMoveTheCellTo(S3);
    }

    @Test
    void makesNothingReadyBeforeTheSeals() throws Exception {
        bench.format(S1);
        StorageChangeRun run = new StorageChangeRun(bench, List.of(S1), List.of(S2));
        Map<StorageId, Long> epochs = run.prepare(false);
        bench.agent(H1, S1).opened(S1).vote(S1, BallotBlock.of(run.closed));

        assertThatThrownBy(() -> run.fill(epochs, Duration.ofSeconds(1))).hasMessageContaining("have not sealed");
        assertThat(bench.verified(S2).isReady()).isFalse();
    }

    @Test
    void refusesWithoutAMajorityOfThePresentStorages() {
        StorageChangeRun run = new StorageChangeRun(bench, List.of(S1), List.of(S2));

        assertThatThrownBy(() -> run.prepare(false))
                .hasMessageContaining("a majority of the storages must be readable");
        assertThat(bench.file(S2)).doesNotExist();
    }

    @Test
    void neverFormatsAStorageThatHoldsData() throws Exception {
        bench.format(S1);
        StorageChangeRun run = new StorageChangeRun(bench, List.of(S1), List.of(S2));
        for (byte[] data : List.of("an image".getBytes(StandardCharsets.UTF_8), Files.readAllBytes(bench.file(S1)))) {
            Files.write(bench.file(S2), data);

            assertThatThrownBy(() -> run.prepare(false)).hasMessageContaining("a new storage must be empty");
            assertThat(bench.file(S2)).hasBinaryContent(data);
        }
    }

    @Test
    void ofTwoCommandsTheLaterOneGoesOn() throws Exception {
        bench.format(S1);
        StorageChangeRun run = new StorageChangeRun(bench, List.of(S1), List.of(S2));
        Map<StorageId, Long> first = run.prepare(false);
        Map<StorageId, Long> second = run.prepare(false);

        try (StorageTransfer late = run.transfer()) {
            assertThatThrownBy(() -> late.requireSame(first))
                    .hasMessageContaining("does not see what was just written");
            assertThatThrownBy(() -> late.hold(first)).hasMessageContaining("another command has formatted it");
        }
        try (StorageTransfer holder = run.transfer()) {
            holder.hold(second);
            assertThatThrownBy(() -> run.prepare(false)).hasMessageContaining("another command is still working");
        }
    }

    /** The first run ends at each of its writes in turn, which is torn or lost; the second one finishes. */
    @Test
    void survivesAnInterruptionAtEveryWrite() throws Exception {
        int points = 0;
        for (boolean reached = true; reached; points++) {
            for (boolean torn : new boolean[] {false, points > 0}) {
                MemoryStorage storage = blank();
                AtomicInteger left = new AtomicInteger(points);
                storage.script = write -> {
                    if (left.getAndDecrement() > 0) {
                        return storage.land(write);
                    }
                    if (torn) {
                        storage.tear(write);
                    }
                    return false;
                };
                try {
                    add(storage);
                    reached = false;
                } catch (StorageInitException e) {
                    assertThat(e).hasMessageContaining("Input/output error");
                }
                storage.script = storage::land;
                add(storage);

                StorageSurvey survey =
                        StorageSurvey.of(storage, bench.spec(S1), KEY, List.of(H1, H2), storage.bytes.length);
                assertThat(survey.isReady()).isTrue();
                assertThat(survey.torn()).isZero();
                assertThat(survey.beats()).containsEntry(1, StorageBench.beat(H2, 7));
            }
        }
        assertThat(points).isGreaterThan(5);
    }

    /** Its first write hangs behind the check of the header, while another command finishes and an agent votes. */
    @Test
    void aCommandThatHungStopsAtAStorageInUse() throws Exception {
        MemoryStorage storage = blank();
        storage.script = write -> {
            storage.script = storage::land;
            try {
                add(storage);
                storage.open(bench, H1).run(new StorageCommand.BeatRound(S1, 1, StorageBench.beat(H1, 1)));
            } catch (Exception e) {
                throw new AssertionError(e);
            }
            return storage.land(write);
        };

        assertThatThrownBy(() -> add(storage)).hasMessageContaining("agents have used it");
    }

    private MemoryStorage blank() throws IOException {
        // The blocks are in memory; the tool still looks at the file for its size.
        Files.write(bench.file(S1), new byte[Math.toIntExact(SMALL.size())]);
        return new MemoryStorage(SMALL.size());
    }

    private void add(MemoryStorage storage) throws Exception {
        CellConfig cell = bench.config(H1, S2);
        AddedStorage added = new AddedStorage(cell, bench.spec(S1), KEY, storage);
        StorageHeader like = new StorageHeader(cell.cell(), S2, 7, 7, SMALL, Instant.EPOCH, 1, true);
        if (!added.isReady(added.prepare(like, true, 100, span -> {}))) {
            added.fill(
                    new StorageChangeRun(bench, List.of(S2), List.of(S1)).closed,
                    Map.of(1, StorageBench.beat(H2, 7)),
                    Map.of());
        }
    }
}
