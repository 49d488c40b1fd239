package io.quorumfence.model.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfirmationsTest {
    private static final HostId H1 = new HostId("h1");
    private static final VmId VM = new VmId(new UUID(0, 1));

    /** An agent of 0.2 numbers a run one higher than the last, whatever the stamps of that run's edits. */
    @ParameterizedTest
    @CsvSource({"100, 200, false", "101, 0, false", "100, 150, true", "99, 300, true"})
    void aRestartedAgentHasItsChangeIfItsEntryContainsThat(long run, long edit, boolean isLost) {
        Catalog.Change change = new Catalog.Change(VM, 100, 200, H1);
        VmEntry entry = VmEntry.first(VM, new VmEntry.Location(H1, new UUID(0, 1), 1), VmProfile.plain("v1", 128))
                .numbered(run, edit);
        Confirmations confirmations = new Confirmations();
        confirmations.restarted(H1, List.of(change));

        confirmations.note(
                H1,
                new Catalog.Changes(
                        List.of(entry), List.of(), List.of(), new Catalog.Sync(List.of(change), List.of(), List.of())));

        assertThat(confirmations.isLost(change)).isEqualTo(isLost);
    }

    @Test
    void anOlderAgentsSettledStampIsNoLostChangeAfterARestart() {
        Catalog.Change settled = new Catalog.Change(new VmId(new UUID(0, 0)), 100, -1, H1);
        Catalog.Change change = new Catalog.Change(VM, 100, 0, H1);
        Catalog catalog = new Catalog();
        catalog.merge(new Catalog.Sync(List.of(settled, change), List.of(), List.of()));
        Confirmations confirmations = new Confirmations();

        confirmations.restarted(H1, List.copyOf(catalog.latestChanges(H1)));

        assertThat(confirmations.lost()).containsExactly(change);
    }
}
