package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.H1;
import static io.quorumfence.agent.storage.StorageBench.H2;
import static io.quorumfence.agent.storage.StorageBench.H3;
import static io.quorumfence.agent.storage.StorageBench.S1;
import static io.quorumfence.agent.storage.StorageBench.S2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.model.Beat;
import io.quorumfence.model.CellId;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.Slot;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.Ballot;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.Entry;
import io.quorumfence.wire.Layout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What every kind of quorum storage must do. Each test gets an empty storage with the id s1. */
@Timeout(120)
interface StorageContract {
    long SLOT = 4 * Layout.BLOCK;
    Layout.Range SLOT_RANGE = new Layout.Range(SLOT, Layout.BLOCK);

    /** Its storage s1 is of the kind under test; the others are files. */
    StorageBench bench();

    /** Makes the storage of this host stop answering until the result is closed. */
    AutoCloseable hang(HostId host) throws Exception;

    static WorkerOp write(char fill) {
        return new WorkerOp(List.of(block(SLOT, filled(fill, Layout.BLOCK))), List.of(SLOT_RANGE));
    }

    static BlockWrite block(long offset, byte[] bytes) {
        return new BlockWrite(offset, bytes, new Entry.Stamp(1, 0, 0));
    }

    static byte[] filled(char fill, int length) {
        return String.valueOf(fill).repeat(length).getBytes(StandardCharsets.US_ASCII);
    }

    static List<ByteBuffer> done(StorageLink link, WorkerOp op) throws WorkerGoneException {
        WorkerReply reply = link.run(op);
        assertThat(reply.ok()).as(reply.text()).isTrue();
        return reply.reads();
    }

    static char slot(StorageLink link) throws WorkerGoneException {
        return (char) done(link, WorkerOp.read(SLOT_RANGE)).get(0).get(0);
    }

    @Test
    default void takesOverFromAStorageOfAnotherKind() throws Exception {
        bench().format(StorageBench.CHECKPOINTED, S2);

        new StorageChangeRun(bench(), List.of(S2), List.of(S1)).mustMoveTheCellTo(S1);
    }

    @Test
    default void handsOverToAStorageOfAnotherKind() throws Exception {
        bench().format(StorageBench.CHECKPOINTED, S1);

        new StorageChangeRun(bench(), List.of(S1), List.of(S2)).mustMoveTheCellTo(S2);
    }

    @Test
    default void everyHostReadsExactlyWhatWasWritten() throws Exception {
        StorageBench bench = bench();
        bench.format(new InitPlan(bench.config(H1, S1), Set.of(S1), Layout.standard(), false, 1));
        Layout.Range all = new Layout.Range(0, 400 * Layout.BLOCK);
        Random random = new Random(7);
        try (StorageLink writer = bench.link("h1");
                StorageLink reader = bench.link("h2")) {
            ByteBuffer model = done(reader, WorkerOp.read(all)).get(0);
            for (int blocks : new int[] {300, 1, 8, 150, 2}) {
                byte[] bytes = new byte[blocks * Layout.BLOCK];
                random.ints(blocks, 0, bytes.length).forEach(at -> bytes[at] = (byte) random.nextInt());
                int offset = random.nextInt(100) * Layout.BLOCK;
                model.put(offset, bytes);
                assertThat(done(writer, new WorkerOp(List.of(block(offset, bytes)), List.of(all))))
                        .containsExactly(model);
                assertThat(done(reader, WorkerOp.read(all))).containsExactly(model);
            }
        }
    }

    @Test
    default void writesNothingUnderAnotherHeader() throws Exception {
        bench().format(S1);
        try (StorageLink link = bench().link("h1")) {
            done(link, write('A'));
            ByteBuffer header = done(link, WorkerOp.read(Layout.header())).get(0);
            header.put(Layout.PAIR - 1, (byte) 1);
            WorkerReply refused =
                    link.run(new WorkerOp(Optional.of(header), write('B').writes(), List.of(), List.of()));
            assertThat(refused.error()).isEqualTo(WorkerReply.DIFFERS);
            assertThat(refused.failedStep()).isZero();
            assertThat(slot(link)).isEqualTo('A');
        }
    }

    @Test
    default void isNotFormattedWhileTheAgentRunsNorTwice() throws Exception {
        bench().format(S1);
        assertThatThrownBy(() -> bench().format(S1)).hasMessageContaining("is in use");
        bench().agent(H1, "init", S1).opened(S1);
        assertThatThrownBy(() -> bench().format(S1)).hasMessageContaining("stop the agent of this host first");
    }

    @Test
    default void carriesBeatsMailAndBallotsAcrossARestart() throws Exception {
        bench().format(S1);
        StorageAgent first = bench().agent(H1, S1).opened(S1);
        first.goodBeat(S1);
        MailEntry mail = new MailEntry(H1, H2, 1, new FenceToken(9), MailStage.HOLD, 1);
        first.workers.execute(new StorageCommand.MailRound(S1, 1, H2, mail));
        first.await(StorageObservation.MailRoundDone.class);
        CellRecord record = CellRecord.first(new CellId("lab1"), List.of(H1, H2, H3), List.of(S1));
        BallotBlock vote = new BallotBlock(record, new Ballot(5, 0), Ballot.ZERO, Optional.empty());
        first.workers.execute(new StorageCommand.BallotRound(S1, 2, vote));
        first.await(StorageObservation.BallotsRead.class);
        first.close();
        bench().agent(H1, S1).opened(S1).goodBeat(S1);

        StorageObservation.BeatRoundDone seen = bench().agent(H2, S1).opened(S1).goodBeat(S1);
        assertThat(StorageBench.of(H1, seen.beats()).value()).contains(StorageBench.beat(H1, 1));
        assertThat(seen.mail()).extracting(Slot::value).containsExactly(Optional.of(mail));
        StorageReading reading = new StorageReader(StorageBench.KEY, StorageBench.NATIVES, Duration.ofMinutes(1))
                .read(bench().spec(S1), StorageReader.Depth.ALL);
        assertThat(reading.ballots()).containsEntry(0, vote);
        assertThat(reading.faults()).isEmpty();
    }

    @Test
    default void carries5000VmsAnd500OnOneHostAcrossARestart() throws Exception {
        bench().format(StorageBench.CHECKPOINTED, S1);
        BusyRecord record = new BusyRecord(1, S1);
        StorageAgent reader = bench().agent(H2, S1).opened(S1);
        for (int starts : new int[] {4700, 300}) {
            try (StorageAgent writer = bench().agent(H1, S1).opened(S1)) {
                for (BallotBlock vote : List.of(record.accepted(starts, 0), record.accepted(1, 1))) {
                    assertThat(writer.vote(S1, vote).get(H1)).isEqualTo(Slot.of(vote));
                    assertThat(reader.ballots(S1).get(H1)).isEqualTo(Slot.of(vote));
                }
            }
        }
        VmList vms = new VmList(
                IntStream.range(0, 500).mapToObj(i -> new VmId(new UUID(1, i))).toList(), true);
        Beat empty = StorageBench.beat(H2, 1);
        Beat full = new Beat(H2, empty.incarnation(), empty.phase(), 1, 1, 1, 1, empty.terms(), vms, Optional.empty());
        reader.workers.execute(new StorageCommand.BeatRound(S1, 1, full));
        reader.await(StorageObservation.BeatRoundDone.class);
        assertThat(bench().agent(H3, S1).opened(S1).goodBeat(S1).beats()).containsEntry(H2, Slot.of(full));
        assertThat(bench().verified(S1).faults()).isEmpty();
    }

    @Test
    default void isMigratedBesideARunningAgentWhichStillNoticesARollback() throws Exception {
        bench().format(S1);
        BusyRecord record = new BusyRecord(1, S1);
        BallotBlock vote = record.accepted(50, 0);
        StorageAgent agent = bench().agent(H1, S1).opened(S1);
        agent.goodBeat(S1);
        agent.vote(S1, vote);
        assertThat(bench().migrate(S1)).singleElement().asString().contains("migrated to format 2");
        assertThat(agent.beat(S1).io().ok()).isFalse();
        assertThat(agent.shutDetail(S1)).contains("has format 2 now");
        agent.opened(S1).goodBeat(S1);
        assertThat(agent.ballots(S1)).containsEntry(H1, Slot.of(vote));
        agent.vote(S1, record.accepted(1000, 0));
        StorageReading reading = bench().verified(S1);
        assertThat(reading.faults()).isEmpty();

        Layout.Range beat = reading.found().orElseThrow().layout().beat(0);
        try (StorageLink operator = bench().link("backup")) {
            byte[] backup = operator.read(beat).orElseThrow().array();
            agent.goodBeat(S1);
            agent.goodBeat(S1);
            done(operator, new WorkerOp(List.of(block(beat.offset(), backup)), List.of()));
        }
        assertThat(agent.beat(S1).io().ok()).isFalse();
        assertThat(agent.shutDetail(S1)).startsWith("went back in time");
    }

    @Test
    default void leavesTheQuorumAfterARollback() throws Exception {
        bench().format(S1);
        StorageAgent agent = bench().agent(H1, S1).opened(S1);
        agent.goodBeat(S1);
        try (StorageLink operator = bench().link("backup")) {
            byte[] backup = new byte[2 * Layout.PAIR];
            done(operator, WorkerOp.read(new Layout.Range(0, backup.length)))
                    .get(0)
                    .get(backup);
            agent.goodBeat(S1);
            agent.goodBeat(S1);
            done(operator, new WorkerOp(List.of(block(0, backup)), List.of()));
        }
        assertThat(agent.beat(S1).io().ok()).isFalse();
        assertThat(agent.shutDetail(S1)).startsWith("went back in time");
    }

    @Test
    default void keepsASecondAgentOfOneHostOutAndTheFirstAtWork() throws Exception {
        bench().format(S1);
        StorageAgent first = bench().agent(H1, "here", S1).opened(S1);
        first.goodBeat(S1);
        StorageAgent second = bench().agent(H1, "elsewhere", S1);
        while (second.isQuiet()) {
            first.goodBeat(S1);
        }
        assertThat(second.shutDetail(S1)).startsWith("second agent with host id h1");
        first.goodBeat(S1);
    }

    @Test
    default void delaysNoOtherStorageWhileItHangsAndComesBack() throws Exception {
        bench().format(S1, S2);
        StorageAgent agent = bench().agent(H1, S1, S2).opened(S1, S2);
        try (AutoCloseable unused = hang(H1)) {
            agent.sendBeat(S1);
            agent.goodBeat(S2);
            assertThat(agent.isQuiet()).isTrue();
        }
        agent.await(StorageObservation.BeatRoundDone.class);
        agent.goodBeat(S1);
    }

    @Test
    default void isCheckedWithoutHarmBeforeAndWhileItIsUsed() throws Exception {
        try (StorageProbe probe = new StorageProbe(bench().spec(S1), StorageBench.NATIVES)) {
            assertThat(probe.measure().median()).isPositive();
            bench().format(S1);
            StorageAgent agent = bench().agent(H1, S1).opened(S1);
            probe.measure();
            agent.goodBeat(S1);
        }
    }
}
