package io.quorumfence.sim.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.Terms;
import io.quorumfence.model.WatchdogKind;
import org.junit.jupiter.api.Test;

/** What the oracle of I5 calls seen without a gap, when a host leaves the cell. */
class SightingsTest {
    private static final long SECOND = 1_000 * SimCell.MILLI;
    private static final Terms TERMS = new Terms(
            SelfFenceAction.REBOOT, 6 * SECOND, SECOND, SECOND, WatchdogKind.DEVICE, true, 2 * SECOND, SECOND);
    private static final int SUSPECT = 0;
    private static final int WITNESS = 1;
    private static final int BYSTANDER = 2;

    @Test
    void aWitnessThatStaysBridgesTheSilenceOfTheStorages() {
        assertThat(isSeenThroughoutWithout(BYSTANDER)).isTrue();
    }

    @Test
    void aWitnessThatLeftBridgesNothing() {
        assertThat(isSeenThroughoutWithout(WITNESS)).isFalse();
    }

    private static boolean isSeenThroughoutWithout(int leaver) {
        Sightings sightings = new Sightings(3, 1, TERMS.suspectNs());
        sightings.landed(SUSPECT, 0, SECOND, SECOND, TERMS);
        sightings.heard(SUSPECT, WITNESS, 3 * SECOND, 3 * SECOND, TERMS, true);
        sightings.left(leaver);
        sightings.landed(SUSPECT, 0, 4 * SECOND, 4 * SECOND, TERMS);
        return sightings.isSeenSince(SUSPECT, SECOND, 4 * SECOND);
    }
}
