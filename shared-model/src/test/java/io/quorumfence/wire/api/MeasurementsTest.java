package io.quorumfence.wire.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.HostUsage;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.RecoveryCalls.Survey;
import java.util.List;
import org.junit.jupiter.api.Test;

class MeasurementsTest {
    private static final VmId VM = VmId.of("11111111-2222-3333-4444-555555555555");

    private static Survey measured(long serial, long residentMiB) {
        return Survey.EMPTY
                .with(new HostUsage(4, 10, List.of(new HostUsage.Vm(VM, residentMiB, 5)), serial))
                .with(new MigrationReport(
                        List.of(), List.of(), List.of(new MigrationReport.Size(VM, residentMiB)), null));
    }

    @Test
    void theRowsThatTheCallerHasAreLeftOutAndPutBack() {
        Survey known = measured(1, 100);

        Survey sent = known.withRowsOf(known.measured(), Survey.EMPTY);

        assertThat(Messages.toMap(sent).toString()).doesNotContain(VM.toString());
        assertThat(sent.withRowsOf(known.measured(), known)).isEqualTo(known);
    }

    @Test
    void aNewMeasurementKeepsItsRows() {
        Survey known = measured(1, 100);
        Survey next = measured(2, 200);

        assertThat(next.withRowsOf(known.measured(), Survey.EMPTY).withRowsOf(known.measured(), known))
                .isEqualTo(next);
    }

    @Test
    void aPollThatNamesNoMeasurementHasOnlyTheFieldsOfRelease06() {
        assertThat(Messages.toMap(new RecoveryCalls.Poll(RecoveryCalls.Cursor.START, List.of())))
                .containsOnlyKeys("cursor", "alerts");
    }
}
