package io.quorumfence.sim.world;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.VmId;
import io.quorumfence.sim.schedule.GuideSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test acts in place of a faulty product, and the oracle must object. */
class OracleTest {
    private static final VmId VM = new VmId(new UUID(7, 7));

    private final SimCell cell = new SimCell(GuideSettings.configs(3, false, false), 42, false);
    private final SimHost first = cell.host(0);
    private final SimHost second = cell.host(1);

    @BeforeEach
    void boot() {
        cell.powerOnAll();
        cell.run(6_000);
    }

    @Test
    void aStoppedVmMayStartFromItsOldHostOnlyUntilItLeavesThatDisk() {
        SimRecovery recovery = new SimRecovery(cell);
        runAndStop(first, () -> {});
        VmSpec old = recovery.domains(first).stored(VM).orElseThrow();
        runAndStop(second, () -> {});
        recovery.watch.startsByHand(first, old);
        assertThat(broken()).isEmpty();

        runAndStop(second, () -> recovery.owners.snapshot(second, VM));
        recovery.watch.startsByHand(first, old);
        assertThat(broken()).containsExactly("DEFINITION");
    }

    @Test
    void aVmThatHasNeverRunMustKeepItsLastDefinition() {
        SimRecovery recovery = new SimRecovery(cell);
        VmSpec spec = recovery.owners.define(first, VM);

        recovery.domains(first).undefine(VM);
        recovery.watch.removedByRecovery(first, spec);

        assertThat(broken()).containsExactly("DEFINITION");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRequestForAResetExcusesStopsOnlyIfTheHostLatchesForIt(boolean isAccepted) {
        first.adopt(VM);
        cell.oracle.stops.turnOn();
        cell.disks.turnOn(Optional.of(Duration.ofSeconds(10)));
        cell.disks.of(first).set(SimDiskPaths.Path.HANGS);
        cell.run(12_000);
        Runnable leaseExpiry = () ->
                first.tmpfs.latched = requireNonNull(first.tmpfs.incarnation).counter();

        cell.disks.oracle.resetAsked(first, isAccepted ? leaseExpiry : () -> {});
        assertThat(broken()).isEmpty();
        leaseExpiry.run();
        first.fenceOff("watchdog");

        assertThat(broken()).isEqualTo(isAccepted ? List.of() : List.of("STOP"));
    }

    @Test
    void aStandInOwesItsVoteWhateverItsHandoverSays() {
        first.adopt(VM);
        cell.run(4_000);
        first.standIn.briefed(Optional.empty());
        first.agent.stop();
        cell.run(1_000);

        assertThat(first.standIn.isDueToVote()).isTrue();
    }

    private void runAndStop(SimHost host, Runnable meanwhile) {
        host.adopt(VM);
        cell.run(4_000);
        meanwhile.run();
        cell.run(4_000);
        host.vms.stop(VM);
        cell.run(4_000);
    }

    private List<String> broken() {
        return cell.oracle.violations.stream().map(Violation::invariant).toList();
    }
}
