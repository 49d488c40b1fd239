package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.H1;
import static io.quorumfence.agent.storage.StorageBench.H2;
import static io.quorumfence.agent.storage.StorageBench.H3;
import static io.quorumfence.agent.storage.StorageBench.S1;
import static io.quorumfence.agent.storage.StorageBench.S2;
import static io.quorumfence.agent.storage.StorageBench.S3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.wire.BlockAudit;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.HeaderCodec;
import io.quorumfence.wire.HeaderRead;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.StorageBlocks;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A storage that came back old says so to hosts that boot later (decision 0192). */
class OldMarkTest {
    private static final Layout LAYOUT = new Layout(4, 8192);

    @TempDir
    private Path directory;

    private StorageBench bench;
    private byte[] snapshot = {};

    @BeforeEach
    void open() throws Exception {
        bench = new StorageBench(directory);
        bench.format(S1);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    /** Both hosts have written there, the first one again after the picture. */
    private StorageAgent restored() throws IOException {
        bench.agent(H2, "boot-1", S1).opened(S1).goodBeat(S1);
        bench.close();
        StorageAgent agent = bench.agent(H1, S1).opened(S1);
        agent.goodBeat(S1);
        snapshot = Files.readAllBytes(bench.file(S1));
        agent.goodBeat(S1);
        agent.goodBeat(S1);
        Files.write(bench.file(S1), snapshot);
        return agent;
    }

    private void noticed(StorageAgent agent) throws IOException {
        assertThat(agent.scan(S1).io().ok()).isFalse();
        awaitWord(S1, H1);
    }

    private void awaitWord(StorageId storage, HostId by) throws IOException {
        while (!isMarked(storage, by)) {
            Thread.onSpinWait();
        }
    }

    private boolean isMarked(StorageId storage, HostId by) throws IOException {
        ByteBuffer all = ByteBuffer.wrap(Files.readAllBytes(bench.file(storage)));
        Layout.Range place = LAYOUT.oldMark(by.equals(H1) ? 0 : 1);
        return blocks(storage)
                .openOldMark(by.equals(H1) ? 0 : 1, by, all.slice((int) place.offset(), place.length()))
                .slot()
                .value()
                .isPresent();
    }

    private StorageBlocks blocks(StorageId storage) throws IOException {
        byte[] head = Arrays.copyOf(Files.readAllBytes(bench.file(storage)), Layout.PAIR);
        HeaderRead read = new HeaderCodec(StorageBench.KEY).open(ByteBuffer.wrap(head));
        return new StorageBlocks(StorageBench.KEY, ((HeaderRead.Found) read).header());
    }

    private void write(StorageId storage, long offset, byte[] bytes) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(bench.file(storage).toFile(), "rw")) {
            file.seek(offset);
            file.write(bytes);
        }
    }

    /** What a host says whose view of the storage is sick. */
    private void say(StorageId storage) throws IOException {
        for (int copy = 0; copy < Layout.COPIES; copy++) {
            BlockWrite word = blocks(storage).sealOldMark(0, H1, copy, 1);
            write(storage, word.offset(), word.bytes());
        }
    }

    @Test
    void aHostThatBootsAfterItWasNoticedStaysOutUntilStorageInit() throws Exception {
        StorageAgent witness = restored();
        noticed(witness);
        StorageAgent booted = bench.agent(H2, "boot-2", S1);
        assertThat(booted.shutDetail(S1))
                .isEqualTo("came back old, as host h1 noticed: initialise it again with storage-init");
        witness.close();
        bench.format(bench.plan(bench.config(H3, S1), true, S1));
        booted.opened(S1).goodBeat(S1);
    }

    @Test
    void aHostThatBootsBeforeItWasNoticedLooksAgainBeforeItOpens() throws Exception {
        StorageAgent witness = restored();
        WorkerScope scope = WorkerScope.of(
                bench.config(H2, S1),
                bench.config(H2, S1).storages().get(0),
                StorageBench.KEY,
                StorageBench.NATIVES,
                bench.run("boot-2"));
        WorkerOpening opening = new WorkerOpening(scope, span -> {
            try {
                noticed(witness);
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
        try (WorkerProcess process = WorkerProcess.start(scope.program(), scope.lock(), scope.storage(), List.of())) {
            assertThatThrownBy(() -> opening.open(process))
                    .isInstanceOf(WorkerShutException.class)
                    .hasMessageStartingWith("came back old, as host h1 noticed");
        }
    }

    @Test
    void theWordComesBackWhenTheStorageDoesSoOnceMore() throws Exception {
        noticed(restored());
        Files.write(bench.file(S1), snapshot);
        awaitWord(S1, H1);
        assertThat(bench.agent(H2, "boot-2", S1).shutDetail(S1)).startsWith("came back old");
    }

    @Test
    void aRestartedAgentLeavesTheWordThatItsPredecessorCouldNot() throws Exception {
        restored().close();
        assertThat(bench.agent(H1, S1).shutDetail(S1)).startsWith("went back in time");
        awaitWord(S1, H1);
    }

    /** The beat that notices is itself the newest write there. */
    private void noticedByABeat() throws IOException {
        StorageAgent agent = restored();
        assertThat(agent.beat(S1).io().ok()).isFalse();
        awaitWord(S1, H1);
        agent.close();
    }

    /** The next agent misses nothing of its own: so it was after each such beat of an agent of an older version. */
    private void forgetWhatIsMissing() throws Exception {
        WorkerMemory memory = memory();
        memory.beat(memory.beat().acknowledge(memory.beat().tried()));
    }

    private WorkerMemory memory() throws Exception {
        return WorkerMemory.load(bench.run("h1").resolve("lane-s1.seen")).orElseThrow();
    }

    private void forgetTheNote() throws IOException {
        Path file = bench.run("h1").resolve("lane-s1.seen");
        Files.writeString(file, Files.readString(file).replace(" old", ""));
    }

    private void eraseTheWord() throws IOException {
        for (int copy = 0; copy < Layout.COPIES; copy++) {
            BlockWrite nothing = blocks(S1).sealEmptyMail(0, 0, copy);
            write(S1, nothing.offset(), nothing.bytes());
        }
    }

    @Test
    void noRestartOfTheAgentTakesTheStorageBackBeforeStorageInit() throws Exception {
        noticedByABeat();
        for (int restart = 0; restart < 2; restart++) {
            StorageAgent next = bench.agent(H1, S1);
            assertThat(next.shutDetail(S1)).startsWith("went back in time: own beat is at write ");
            next.close();
        }
        bench.format(bench.plan(bench.config(H3, S1), true, S1));
        bench.agent(H1, "next boot", S1).opened(S1).goodBeat(S1);
    }

    @Test
    void aRestartedAgentKnowsItThoughTheWordCouldNotBeWritten() throws Exception {
        noticedByABeat();
        forgetWhatIsMissing();
        eraseTheWord();
        assertThat(bench.agent(H1, S1).shutDetail(S1)).startsWith("came back old, as host h1 noticed");
        awaitWord(S1, H1);
    }

    @Test
    void aRestartedAgentBelievesItsHostsOwnWordThoughItHasWrittenThere() throws Exception {
        noticedByABeat();
        forgetWhatIsMissing();
        forgetTheNote();
        assertThat(bench.agent(H1, S1).shutDetail(S1))
                .isEqualTo("came back old, as host h1 noticed: initialise it again with storage-init");
    }

    @Test
    void aRestartedAgentKeepsOffWhenItsHostsOwnWordCannotBeRead() throws Exception {
        StorageAgent agent = bench.agent(H1, S1).opened(S1);
        agent.goodBeat(S1);
        agent.close();
        long place = LAYOUT.oldMark(0).offset();
        write(S1, place + 60, new byte[] {1, 1});
        write(S1, place + Layout.BLOCK + 60, new byte[] {1, 1});
        assertThat(bench.agent(H1, S1).shutDetail(S1))
                .startsWith("cannot tell whether h1 found it restored from an older copy");
    }

    @Test
    void anAgentThatIsKilledRightAfterTheBeatLeavesASuccessorThatNotices() throws Exception {
        noticedByABeat();
        forgetTheNote();
        eraseTheWord();
        assertThat(bench.agent(H1, S1).shutDetail(S1)).startsWith("went back in time: own beat is at write ");
    }

    @Test
    void aWriteThatHungOverTheRestoreDoesNotHideItFromTheNextAgent() throws Exception {
        restored().close();
        WorkerMemory memory = memory();
        long number = memory.beat().acknowledged() + 1;
        memory.beat(memory.beat().trying(number));
        BlockWrite late = blocks(S1).sealBeat(0, 1, number, StorageBench.beat(H1, 4), BeatMarks.NONE);
        write(S1, late.offset(), late.bytes());
        assertThat(bench.agent(H1, S1).shutDetail(S1)).startsWith("went back in time: own beat is at write ");
    }

    @Test
    void oneHostsWordTakesTheStorageFromNobodyAtWork() throws Exception {
        StorageAgent agent = bench.agent(H2, S1).opened(S1);
        agent.goodBeat(S1);
        say(S1);
        agent.goodBeat(S1);
        agent.close();
        bench.agent(H2, S1).opened(S1).goodBeat(S1);
    }

    @Test
    void aWordThatCannotBeReadKeepsOnlyHostsOutThatBoot() throws Exception {
        StorageAgent agent = bench.agent(H2, S1).opened(S1);
        agent.goodBeat(S1);
        say(S1);
        long place = LAYOUT.oldMark(0).offset();
        write(S1, place + 60, new byte[] {1, 1});
        // A torn copy leaves its sibling to speak.
        assertThat(bench.agent(H3, S1).shutDetail(S1)).startsWith("came back old, as host h1 noticed");
        write(S1, place + Layout.BLOCK + 60, new byte[] {1, 1});
        assertThat(bench.agent(H3, "again", S1).shutDetail(S1))
                .isEqualTo("cannot tell whether h1 found it restored from an older copy: its mark there is torn or"
                        + " corrupt (MAC)");
        agent.goodBeat(S1);
    }

    @Test
    void whoReadsTheStorageOfflineIsTold() throws Exception {
        say(S1);
        StorageReading reading = new StorageReader(StorageBench.KEY, StorageBench.NATIVES, Duration.ofSeconds(20))
                .read(bench.config(H1, S1).storages().get(0), StorageReader.Depth.RECORD);
        assertThat(reading.faults())
                .extracting(BlockAudit.Fault::detail)
                .containsExactly("came back old, as host h1 noticed: initialise it again with storage-init");
    }

    @Test
    void nothingIsTakenOverFromAStorageThatCameBackOld() throws Exception {
        bench.format(bench.plan(bench.config(H1, S1, S2, S3), true, S1, S2, S3));
        say(S2);
        assertThatThrownBy(() -> bench.format(bench.plan(bench.config(H1, S1, S2, S3), true, S1)))
                .isInstanceOf(StorageInitException.class)
                .hasMessageContaining("storage s2 is configured, not chosen, and cannot be read: came back old")
                .hasMessageContaining("nothing was changed");
    }
}
