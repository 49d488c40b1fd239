package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmOrigin;
import io.quorumfence.model.recovery.VmOrigin.Cause;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An owner has begun to migrate a VM from h1 to h3, where it has never run. The migration does not finish. */
class InterruptedMoveTest {
    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);
    private final VmEntry vm = rig.vm(H1, 3_000, Policies.NONE);

    @BeforeEach
    void beginTheMigration() {
        List.of(H1, H2, H3).forEach(host -> rig.host(host, 4_096));
        rig.merge(rig.catalog.origin(vm).assigned(vm, H3));
        noteMove(H3, Cause.FAILURE);
    }

    @Test
    void triesAgainWhileTheHostHasRoom() {
        noteMove(H1, Cause.FAILURE);
        assertThat(destinations()).containsOnly(H3);
    }

    @Test
    void doesNotTryAgainBeyondTheCommitLimit() {
        noteMove(H1, Cause.FAILURE);
        rig.vm(H3, 3_000, Policies.NONE);
        assertThat(destinations()).isEmpty();
        assertThat(rig.planner.returns())
                .singleElement()
                .satisfies(move -> assertThat(move.detail()).contains("3000 MiB are needed"));
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILURE", "MAINTENANCE"})
    void endsWhenRecoveryTakesTheVmElsewhere(Cause cause) {
        noteMove(H2, cause);
        rig.arrive(vm.vm(), H2);
        assertThat(destinations()).doesNotContain(H3);
        assertThat(rig.catalog.origin(vm).homes()).containsExactly(new VmOrigin.Home(H1, cause));
    }

    @Test
    void doesNotHideThatItsHostShutsDown() {
        noteMove(H1, Cause.MAINTENANCE);
        assertThat(rig.catalog.origin(vm).leavesForMaintenance(vm)).isTrue();
    }

    /** As an agent does when it sends, keeps or restarts the VM. */
    private void noteMove(HostId destination, Cause cause) {
        rig.merge(rig.catalog.origin(vm).moved(vm, destination, cause, vm.run()));
    }

    private List<HostId> destinations() {
        return rig.run(7).stream()
                .filter(RecoveryCommand.MigrateVm.class::isInstance)
                .map(command -> ((RecoveryCommand.MigrateVm) command).order().destination())
                .toList();
    }
}
