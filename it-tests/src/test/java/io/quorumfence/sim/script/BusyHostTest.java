package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;
import static io.quorumfence.sim.script.Stage.VM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.Profile;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.world.SimCell;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A host on which VMs keep starting and ending. */
class BusyHostTest {
    private static Stage enforcing() {
        return DefaultCell.enforcing(3, Profile.FAST, STOP_VMS);
    }

    /** h1 is proven gone, and libvirt gives h2 no list. */
    private static Stage failover(Stage stage) {
        stage.vmOn(1).powerOff(1);
        assertThat(stage.await(60_000, () -> stage.isProven(1))).isTrue();
        stage.h(2).vms.libvirtHangs = true;
        stage.h(2).vms.scans = 1;
        stage.run(3_000);
        return stage;
    }

    private static @Nullable ReplyCommand grant(Stage stage) {
        PermitBasis proof =
                new PermitBasis.ProvenClaim(stage.claimOn(1).orElseThrow().token());
        return stage.ask(
                2, id -> new RequestObservation.GrantAsked(id, "r", VM, stage.h(1).id, stage.h(2).id, proof, 30_000));
    }

    @Test
    void anEnforcingHostGrantsOnItsProcessTable() {
        Stage stage = failover(enforcing());

        assertThat(grant(stage)).isInstanceOf(ReplyCommand.ReplyPermit.class);
        assertThat(stage.verdict()).isEmpty();
    }

    @Test
    void anotherHostWaitsAMomentForLibvirtsList() {
        Stage stage = failover(Stage.of(3, 3, STOP_VMS));
        stage.cell.time.after(500 * SimCell.MILLI, () -> stage.h(2).vms.libvirtHangs = false);

        assertThat(grant(stage)).isInstanceOf(ReplyCommand.ReplyPermit.class);
    }

    @Test
    void anotherHostGrantsNothingWithoutLibvirtsList() {
        Stage stage = failover(Stage.of(3, 3, STOP_VMS));

        grant(stage);
        stage.run(2_000);
        stage.h(2).vms.libvirtHangs = false;
        stage.run(5_000);

        assertThat(stage.record().openPermits(VM))
                .noneMatch(permit -> permit.requestId().equals("r"));
    }

    @Test
    void theCoreForgetsVmsThatHaveLeft() {
        Stage stage = enforcing();
        stage.h(1).vms.heardEnds = 1;
        for (int number = 0; number < 20; number++) {
            VmId vm = new VmId(new UUID(9, number));
            DefaultCell.start(stage, 1, vm);
            assertThat(stage.await(5_000, () -> stage.h(1).vms.isRunning(vm))).isTrue();
            stage.h(1).vms.stop(vm);
        }
        stage.run(8_000);

        assertThat(stage.h(1).agent.state())
                .extracting("permits.ends.endsFrom", "permits.ends.admittedNs", "permits.ends.releasedNs")
                .containsOnly(Map.of());
    }

    @Test
    void aBarrierGoesWithItsPermit() {
        Stage stage = enforcing();
        stage.h(1).vms.heardEnds = 1;
        VmId vm = new VmId(new UUID(9, 9));
        DefaultCell.start(stage, 1, vm);
        stage.run(3_000);
        stage.h(1).vms.stop(vm);

        assertThat(stage.await(3_000, () -> stage.h(1).tmpfs.barriers.contains(vm)))
                .isTrue();
        assertThat(stage.await(9_000, () -> !stage.h(1).tmpfs.barriers.contains(vm)))
                .isTrue();
        assertThat(stage.record().openPermits(vm)).isEmpty();
    }
}
