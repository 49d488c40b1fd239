package io.quorumfence.agent.storage;

import static io.quorumfence.agent.storage.StorageBench.H1;
import static io.quorumfence.agent.storage.StorageBench.H2;
import static io.quorumfence.agent.storage.StorageBench.S1;
import static io.quorumfence.agent.storage.StorageBench.beat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.Slot;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.model.recovery.BeatMarks;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MarkExchangeTest {
    private static final BeatMarks MARKS =
            new BeatMarks(List.of(new BeatMarks.Mark(new VmId(new UUID(3, 4)), 7, 9)), 5);
    private static final Read OF_H1 = new Read(H1.value(), MARKS, true);

    private final List<Read> reads = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    private StorageBench bench;

    private record Read(String host, BeatMarks marks, boolean beforeTheObservation) {}

    @BeforeEach
    void open() {
        bench = new StorageBench(directory);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private StorageAgent marking(StorageAgent agent) {
        agent.ownMarks = () -> MARKS;
        agent.marksRead = (host, marks) -> reads.add(new Read(host.value(), marks, agent.isQuiet()));
        return agent;
    }

    @Test
    void everyReadOfAnotherHostsBeatReportsItsMarksFirst() throws Exception {
        bench.format(S1);
        StorageAgent writer = marking(bench.agent(H1, S1).opened(S1));
        StorageAgent reader = marking(bench.agent(H2, S1).opened(S1));
        writer.goodBeat(S1);
        assertThat(reads).isEmpty();

        assertThat(reader.goodBeat(S1).beats()).containsEntry(H1, Slot.of(beat(H1, 1)));
        reader.scan(S1);
        MailEntry mail = new MailEntry(H2, H1, 1, new FenceToken(5), MailStage.HOLD, 2);
        reader.workers.execute(new StorageCommand.MailRound(S1, 7, H1, mail));
        reader.await(StorageObservation.MailRoundDone.class);
        assertThat(reads).containsExactly(OF_H1, OF_H1, OF_H1);

        reads.clear();
        writer.ownMarks = () -> BeatMarks.NONE;
        writer.marksRead = (host, marks) -> {};
        writer.goodBeat(S1);
        reader.scan(S1);
        assertThat(reads).isEmpty();
    }

    @Test
    void aWorkerThatOpensReportsTheMarksOfItsHostsLastBeat() throws Exception {
        bench.format(S1);
        try (StorageAgent before = marking(bench.agent(H1, S1).opened(S1))) {
            before.goodBeat(S1);
        }
        assertThat(bench.agent(H1, S1).opened(S1).ownMarksRead).containsOnly(MARKS);
    }

    @Test
    void aFaultInRecoveryCostsNoBeat() throws Exception {
        bench.format(S1);
        marking(bench.agent(H1, S1).opened(S1)).goodBeat(S1);
        StorageAgent faulty = bench.agent(H2, S1).opened(S1);
        faulty.ownMarks = () -> {
            throw new IllegalStateException("no marks");
        };
        faulty.marksRead = (host, marks) -> {
            throw new IllegalStateException("not now");
        };
        assertThat(faulty.goodBeat(S1).beats())
                .containsEntry(H1, Slot.of(beat(H1, 1)))
                .containsEntry(H2, Slot.of(beat(H2, 1)));
    }
}
