package io.quorumfence.model.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.Capability;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a coordinator concludes from each release's report. */
class CapabilityTest {
    private static final RecoveryCalls.Feed FEED =
            new RecoveryCalls.Feed(RecoveryCalls.Cursor.START, new Catalog().since(0));
    private static final RecoveryCalls.Survey SURVEY =
            new RecoveryCalls.Survey(List.of(), List.of(), null, null, null, null, null);

    private static Set<Capability> of(RecoveryCalls.@Nullable Survey survey, @Nullable List<String> announced) {
        return new RecoveryCalls.Report(
                        FEED,
                        new RecoveryCalls.Capacity("", 0, 0, List.of(), List.of(), survey),
                        announced,
                        null,
                        null,
                        null)
                .supported();
    }

    @Test
    void releasesWithoutAnnouncementsAreToldApart() {
        assertThat(of(null, null)).containsOnly(Capability.GATE, Capability.RECOVERY);
        assertThat(of(SURVEY, null)).contains(Capability.MACHINE_CHECKS).doesNotContain(Capability.VM_ORIGINS);
        assertThat(of(SURVEY.with(List.of()), null))
                .contains(Capability.VM_ORIGINS)
                .doesNotContain(Capability.SUPERVISED_MIGRATION);
    }

    @Test
    void anAnnouncementDecidesAndMayNameWhatOnlyALaterReleaseKnows() {
        assertThat(of(null, Capability.announced())).containsOnly(Capability.values());
        assertThat(of(SURVEY, List.of("GATE", "TELEPORT"))).containsOnly(Capability.GATE);
    }
}
