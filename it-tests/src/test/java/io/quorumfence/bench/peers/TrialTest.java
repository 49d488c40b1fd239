package io.quorumfence.bench.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.check.Evidence;
import io.quorumfence.check.Evidence.Presence;
import io.quorumfence.check.Evidence.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The fault hits h1 at second 20 of 60. */
class TrialTest {
    private static final long S = 1_000_000_000;

    private final List<Write> writes = new ArrayList<>();
    private final List<Presence> presences = new ArrayList<>();

    @Test
    void aPowerLossCountsUntilTheStartAndTheFirstWrite() {
        runs("v1", "h1", 0, 20);
        runs("v1", "h2", 32, 60);
        runs("v2", "h2", 0, 60);

        assertThat(judge(Fault.POWER_LOSS))
                .isEqualTo(new Trial(Setup.PACEMAKER, Fault.POWER_LOSS, 1, 11.0, 12.0, 0, false));
    }

    @Test
    void theSameRestartAfterACutIsAKilledVm() {
        runs("v1", "h1", 0, 20);
        runs("v1", "h2", 32, 60);

        assertThat(judge(Fault.MANAGEMENT_CUT).healthyKilled()).isEqualTo(1);
    }

    @Test
    void aBystanderThatStaysDownIsKilledAndLeavesNoTime() {
        runs("v1", "h1", 0, 20);
        runs("v1", "h2", 32, 60);
        runs("v3", "h3", 0, 25);

        Trial trial = judge(Fault.POWER_LOSS);

        assertThat(trial.healthyKilled()).isEqualTo(1);
        assertThat(trial.writeSeconds()).isNull();
    }

    @Test
    void aVmThatResumesIsNotKilled() {
        runs("v1", "h1", 0, 20);
        runs("v1", "h1", 45, 60);

        assertThat(judge(Fault.STORAGE_STALL))
                .isEqualTo(new Trial(Setup.PACEMAKER, Fault.STORAGE_STALL, 1, null, 25.0, 0, false));
    }

    @Test
    void aPauseDuringAnEarlierFaultDoesNotCount() {
        runs("v1", "h1", 0, 5);
        runs("v1", "h1", 15, 60);

        assertThat(judge(Fault.PACKET_LOSS).writeSeconds()).isZero();
    }

    @Test
    void twoHostsWritingAtOnceAreASecondWriter() {
        runs("v1", "h1", 0, 40);
        runs("v1", "h2", 32, 60);

        assertThat(judge(Fault.MANAGEMENT_CUT).secondWriter()).isTrue();
    }

    /** One boot per VM and host, whose process appears a second before it writes. */
    private void runs(String vm, String host, int from, int until) {
        presences.add(new Presence(vm, host, (from - 1) * S, until * S));
        for (int second = from; second <= until; second++) {
            writes.add(new Write(vm, host, vm + host, second, second * S - 1, second * S));
        }
    }

    private Trial judge(Fault fault) {
        writes.sort(Comparator.comparingLong(Write::byNs));
        Evidence.Terms terms = new Evidence.Terms(3, 0, 0, 0, 1, 0, Set.of(), Set.of());
        Evidence seen = new Evidence(writes, presences, List.of(), List.of(), List.of(), List.of(), terms);
        return Trial.of(Setup.PACEMAKER, fault, 1, seen, 20 * S, 60 * S);
    }
}
