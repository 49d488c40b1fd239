package io.quorumfence.agent.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.CellId;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.IoResult;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.Slot;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.StorageObservation;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal of a large cell. */
class RepeatsTest {
    private static final StorageId S1 = new StorageId("s1");
    private static final List<HostId> HOSTS =
            IntStream.range(0, 16).mapToObj(i -> new HostId("h" + i)).toList();

    private final Random random = new Random(1);
    private final List<Permit> permits = new ArrayList<>();
    private final List<Observation> written = new ArrayList<>();
    private long version;

    @TempDir
    Path dir;

    /** One start, as a read of all blocks shows it. */
    private Observation nextRead(int vms) {
        if (!permits.isEmpty()) {
            permits.remove(random.nextInt(permits.size()));
        }
        while (permits.size() < vms) {
            HostId host = HOSTS.get(random.nextInt(HOSTS.size()));
            permits.add(new Permit(
                    ++version,
                    Permit.START_CLAIM + version,
                    new VmId(new UUID(1, version)),
                    host,
                    host,
                    new Incarnation(1, new UUID(2, 2)),
                    PermitStage.REDEEMED,
                    FencingMethod.HOST_SAYS,
                    Optional.empty(),
                    0));
        }
        CellRecord first = CellRecord.first(new CellId("c1"), HOSTS, List.of(S1));
        CellRecord record = new CellRecord(
                first.cell(),
                version,
                1,
                HOSTS,
                first.storages(),
                first.goneHistory(),
                Map.of(),
                List.of(),
                permits,
                version + 1);
        Map<HostId, Slot<BallotBlock>> blocks = new HashMap<>();
        HOSTS.forEach(host -> blocks.put(host, Slot.of(BallotBlock.of(record))));
        return new StorageObservation.BallotsRead(S1, version, IoResult.success(1, 2), false, blocks);
    }

    private void process(long rotateBytes, int reads, int vms) throws Exception {
        try (Journal journal = Journal.start(new JournalSpec(dir, Map.of(), rotateBytes, 100), new AlarmLog())) {
            for (int read = 1; read <= reads; read++) {
                written.add(nextRead(vms));
                journal.observe(written.get(written.size() - 1), 1, 1);
                if (read % 10 == 0) {
                    journal.append(List.of(new JournalEvent.AlertCleared("x")), 1, 1)
                            .toCompletableFuture()
                            .get(60, TimeUnit.SECONDS);
                }
            }
        }
    }

    private static List<Observation> read(Path from) throws IOException {
        List<Observation> all = new ArrayList<>();
        JournalReader.read(from, line -> line.observation().ifPresent(all::add), () -> {});
        return all;
    }

    @Test
    void aStartAddsLittleAndIsReadBackWhole() throws Exception {
        process(1 << 30, 20, 2000);
        List<Integer> lengths = new ArrayList<>();
        JournalReader.read(
                dir,
                line -> line.observation()
                        .ifPresent(any -> lengths.add(line.text().length())),
                () -> {});
        assertThat(lengths.get(0)).isGreaterThan(400_000);
        assertThat(lengths.subList(1, 20)).allMatch(length -> length < 6000);
        assertThat(read(dir).equals(written)).isTrue();
    }

    @Test
    void isReadBackAcrossRestartsAndMoreValuesThanAreRemembered() throws Exception {
        process(1 << 30, 600, 40);
        process(1 << 30, 20, 40);
        assertThat(read(dir).equals(written)).isTrue();
    }

    @Test
    void eachFileCanBeReadWithoutTheOthers() throws Exception {
        process(1024, 40, 40);
        List<Observation> all = new ArrayList<>();
        for (Path file : JournalFiles.list(dir)) {
            all.addAll(read(file));
        }
        assertThat(JournalFiles.list(dir)).hasSizeGreaterThan(3);
        assertThat(all.equals(written)).isTrue();
    }
}
