package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.core.Reason;
import io.quorumfence.coordinator.cell.core.StartQuestion;
import io.quorumfence.coordinator.gate.core.Verdict;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts.Health;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeadTest {
    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);
    private final VmEntry vm = rig.vm(H1);

    @Test
    void noCoordinatorBidsInAHealthyCell() {
        rig.run(10);
        assertThat(rig.bids).isZero();
    }

    @Test
    void aFollowerAsksOnlyWhenItGetsTheLead() {
        rig.leads = false;
        rig.set(H1, Health.SUSPECTED);
        assertThat(rig.asks(20)).isEmpty();
        assertThat(rig.status(vm).code()).isEqualTo("awaiting-proof");
        rig.leads = true;
        assertThat(rig.asks(1)).hasSize(1);
    }

    @Test
    void aFollowerAsksForAVmThatTheLeaderLeavesDown() {
        rig.leads = false;
        rig.set(H1, Health.GONE);
        assertThat(rig.asks(4)).isEmpty();
        assertThat(rig.status(vm).code()).isEqualTo("awaiting-permit");
        assertThat(rig.asks(1)).hasSize(1);
    }

    @Test
    void aFollowerWaitsWhileTheLeaderGetsPermits() {
        List<VmEntry> others = List.of(rig.vm(H1), rig.vm(H1), rig.vm(H1));
        rig.leads = false;
        rig.set(H1, Health.GONE);
        for (VmEntry other : others) {
            rig.grant(other, H2);
            assertThat(rig.asks(3)).isEmpty();
        }
    }

    @Test
    void aCoordinatorLeadsIfItsBidGetsNoAnswer() {
        rig.leads = null;
        rig.set(H1, Health.SUSPECTED);
        assertThat(rig.asks(1)).isEmpty();
        assertThat(rig.asks(1)).hasSize(1);
    }

    @Test
    void aRefusedLeaderLeavesTheLeadAndGoesOnAsking() {
        rig.verdict = new Verdict.Refuse(Reason.NO_RECORD, "", List.of());
        rig.set(H1, Health.SUSPECTED);
        assertThat(rig.asks(10)).hasSizeGreaterThan(1);
        assertThat(rig.bids).isOne();
    }

    @Test
    void agentsWithoutListsGetNoBidAndSingleOrdersThatTheGateThrottles() {
        rig.capabilities = List.of();
        rig.set(H1, Health.GONE);
        assertThat(rig.asks(1)).extracting(StartQuestion::isListed).containsExactly(false);
        rig.grant(vm, H2);
        assertThat(rig.run(1))
                .contains(new RecoveryCommand.Tell<>(
                        H2, RecoveryCalls.START, new RecoveryCalls.Start(vm.vm(), 1, 1, 0, null)));
        assertThat(rig.bids).isZero();
    }
}
