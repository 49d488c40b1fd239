package io.quorumfence.sim.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

@Nightly
class WholeTableTest {
    @Test
    void noEntryIsWorseThanRecorded() throws IOException {
        FaultTableTest.assertNoneIsWorse(Entry.ALL);
    }

    /** Fails if the product has a deadline that {@link Settling} does not wait for. */
    @Test
    void aQuarterOfAnHourMoreChangesNoResult() {
        List<Entry> entries = Entry.ALL.stream()
                .filter(entry -> entry.layout().hosts() <= 3 && FaultTableTest.isSampled(entry))
                .toList();

        assertThat(FaultTable.play(entries, 900, Optional.empty(), line -> {}).lines())
                .isEqualTo(FaultTable.play(entries, 0, Optional.empty(), line -> {})
                        .lines());
    }
}
