package io.quorumfence.sim.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.RequestObservation;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** How many ballot blocks a cell reads for each version of its record (decision 0194). */
class RecordReadsTest {
    private static final int HOSTS = 32;
    private static final int CHANGES = 20;

    /** If each host read the blocks of all to learn a version, there would be more than the square of the hosts. */
    @Test
    void aVersionCostsAStorageAFewBlocksForEachHost() {
        Stage stage = Stage.of(HOSTS, 3, SelfFenceAction.STOP_VMS);
        long version = stage.record().version();
        long before = blocksRead(stage);
        for (int number = 1; number <= CHANGES; number++) {
            VmId vm = new VmId(new UUID(9, number));
            stage.ask(number, id -> new RequestObservation.ClassAsked(id, "coordinator", vm, true, "operator", "test"));
            stage.run(1_730);
        }
        long versions = stage.record().version() - version;
        assertThat(versions).isEqualTo(CHANGES);
        double each =
                (double) (blocksRead(stage) - before) / stage.cell.storages().size() / versions;
        assertThat(each).isLessThan(12.0 * HOSTS);
    }

    private static long blocksRead(Stage stage) {
        return stage.cell.storages().stream()
                .mapToLong(storage -> storage.blocksRead)
                .sum();
    }
}
