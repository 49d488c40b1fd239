package io.quorumfence.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.check.Evidence.Presence;
import io.quorumfence.check.Evidence.Write;
import io.quorumfence.check.VmStops.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Times are in seconds. */
class VmStopsTest {
    private static final long S = 1_000_000_000;

    private final List<Write> writes = new ArrayList<>();
    private final List<Presence> presences = new ArrayList<>();
    private final List<VmStops.Order> orders = new ArrayList<>();

    @Test
    void aRestartIsNeedlessUnlessItsHostWasLost() {
        runs("a", "h1", "h1", 0, 10);
        runs("b", "h2", "h2", 30, 40);

        assertThat(needless(0, "h2")).containsExactly("v1 was stopped on h1, which should have kept its VMs");
        assertThat(needless(0, "h1")).isEmpty();
    }

    @Test
    void aMigrationIsNoStopAndMovesTheBlame() {
        runs("a", "h1", "h1", 0, 10);
        runs("a", "h1", "h2", 11, 20);
        assertThat(needless(0)).isEmpty();

        runs("b", "h3", "h3", 30, 40);
        assertThat(needless(0, "h1")).singleElement().asString().contains("on h2");
        assertThat(needless(0, "h2")).isEmpty();
    }

    @Test
    void anOrderExcusesOnlyTheBootThatItWasGivenTo() {
        runs("a", "h1", "h1", 0, 10);
        orders.add(new VmStops.Order("v1", Kind.STOP, "h1", 10 * S));
        runs("b", "h2", "h2", 20, 30);
        assertThat(needless(0)).isEmpty();

        runs("c", "h3", "h3", 40, 50);
        orders.add(new VmStops.Order("v1", Kind.CRASH, "h3", 45 * S));
        assertThat(needless(0)).singleElement().asString().contains("on h2");
    }

    @Test
    void aMigrationMayCostTheVmOnlyIfItsDestinationWasLost() {
        runs("a", "h1", "h1", 0, 10);
        orders.add(new VmStops.Order("v1", Kind.MIGRATE, "h2", 9 * S));
        runs("b", "h3", "h3", 30, 40);

        assertThat(needless(0, "h2")).isEmpty();
        assertThat(needless(0, "h3")).hasSize(1);
    }

    @Test
    void whatAnEarlierCheckpointJudgedIsNotJudgedAgain() {
        runs("a", "h1", "h1", 0, 10);
        runs("b", "h2", "h2", 30, 40);

        assertThat(needless(35)).isEmpty();
    }

    @Test
    void downtimeTellsPausesFromRestartsAndCountsUntilTheEnd() {
        runs("a", "h1", "h1", 0, 10);
        runs("a", "h1", "h1", 15, 20);
        runs("b", "h2", "h2", 22, 30);

        Downtime downtime = Downtime.of(writes, 40 * S).get(0);

        assertThat(downtime.outages())
                .containsExactly(
                        new Downtime.Outage(10 * S, 15 * S, Downtime.End.RESUMED),
                        new Downtime.Outage(20 * S, 22 * S, Downtime.End.RESTARTED),
                        new Downtime.Outage(30 * S, 40 * S, Downtime.End.STILL_DOWN));
        assertThat(downtime.seconds()).isEqualTo(17);
        assertThat(Downtime.of(writes, 31 * S).get(0).isStillDown()).isFalse();
    }

    private void runs(String boot, String bootedOn, String host, long from, long until) {
        for (long at = from; at <= until; at++) {
            writes.add(new Write("v1", bootedOn, boot, at, at * S, at * S));
        }
        presences.add(new Presence("v1", host, from * S, until * S));
    }

    private List<String> needless(long since, String... lost) {
        return VmStops.needless(writes, presences, orders, List.of(lost), since * S);
    }
}
