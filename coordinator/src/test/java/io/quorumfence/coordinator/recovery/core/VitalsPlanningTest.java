package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.Vitals.Grade;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the simulator lacks: several networks, older agents and the manual mode. */
class VitalsPlanningTest {
    private static final String A = "interface a";
    private static final String B = "interface b";

    private PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);

    private void report(HostId host, Map<String, Grade> grades, Vitals.Guest... ailing) {
        List<Vitals.Check> checks = grades.entrySet().stream()
                .map(one -> new Vitals.Check(one.getKey(), one.getValue(), "has no carrier on eth0"))
                .toList();
        Vitals vitals = new Vitals(checks, List.of(), List.of(), List.of(ailing));
        rig.capacities.put(
                host,
                new RecoveryCalls.Capacity(
                        "",
                        4_608,
                        4_608,
                        List.of(),
                        List.of(),
                        new RecoveryCalls.Survey(List.of(), List.of(), vitals, null, null, null, null, null, null)));
    }

    private VmEntry vm(HostId host, String name, String... after) {
        VmPolicy policy = VmPolicy.ofGuest(List.of(after), "1m", null, null);
        return rig.vm(host, new VmProfile(name, 128, List.of(A, B), policy, false, "", false, List.of()));
    }

    private List<HostId> moves() {
        return rig.run(1).stream()
                .flatMap(command -> command instanceof RecoveryCommand.MigrateVm move
                        ? Stream.of(move.order().destination())
                        : Stream.empty())
                .toList();
    }

    @Test
    void aVmDoesNotTradeOneNetworkForAnother() {
        VmEntry vm = rig.describe(vm(H1, "web"), new Machine(H1, "", List.of(), false, false, null, false, List.of()));
        report(H1, Map.of(A, Grade.LASTING, B, Grade.SOUND));
        report(H2, Map.of(A, Grade.SOUND, B, Grade.FAULTY));
        report(H3, Map.of(A, Grade.SOUND));

        assertThat(moves()).isEmpty();
        assertThat(rig.status(vm).code()).isEqualTo("host-degraded");
    }

    @Test
    void aSharedFaultDoesNotKeepAVmFromLeavingAnother() {
        vm(H1, "web");
        report(H1, Map.of(A, Grade.LASTING, B, Grade.LASTING));
        report(H3, Map.of(A, Grade.SOUND, B, Grade.LASTING));

        assertThat(moves()).as("h2 runs an older agent").containsExactly(H3);
    }

    @Test
    void aVmOfClassIgnoreStays() {
        rig.ignored.add(vm(H1, "web").vm());
        report(H1, Map.of(A, Grade.LASTING));
        report(H2, Map.of(A, Grade.SOUND));

        assertThat(moves()).isEmpty();
    }

    @Test
    void theManualModeMovesAndResetsNothing() {
        rig = new PlannerRig(RecoverySettings.Mode.MANUAL);
        vm(H1, "web");
        VmEntry dead = vm(H1, "dead");
        report(H1, Map.of(A, Grade.LASTING), new Vitals.Guest(dead.vm(), dead.run(), Vitals.Ailment.PANICKED, ""));
        report(H2, Map.of(A, Grade.SOUND));

        assertThat(rig.run(2)).isEmpty();
        assertThat(rig.status(dead).code()).isEqualTo("guest-panicked");
    }

    @Test
    void aHungGuestIsNotResetWhileAQuorumStorageIsSlow() {
        VmEntry hung = vm(H1, "web");
        report(H1, Map.of(), new Vitals.Guest(hung.vm(), hung.run(), Vitals.Ailment.HUNG, ""));
        rig.latencyMs = 900;
        assertThat(rig.run(2)).isEmpty();

        rig.latencyMs = 1;
        assertThat(rig.run(2)).singleElement().matches(VitalsPlanningTest::isReset);
    }

    @Test
    void aPanickedGuestOnADrainedHostIsResetFirstAndNotDuringItsMigration() {
        VmEntry vm = vm(H1, "web");
        Vitals.Guest panicked = new Vitals.Guest(vm.vm(), vm.run(), Vitals.Ailment.PANICKED, "");
        rig.catalog.merge(new Catalog.Changes(List.of(), List.of(), List.of(new Catalog.Drain(H1, 1, true, "", ""))));
        report(H1, Map.of(), panicked);
        assertThat(rig.run(4)).singleElement().matches(VitalsPlanningTest::isReset);
        report(H1, Map.of());
        assertThat(moves()).hasSize(1);
        report(H1, Map.of(), panicked);
        assertThat(rig.run(2)).isEmpty();
    }

    @Test
    void theCoordinatorMeasuresTheDelayForAHostWithoutVitals() {
        vm(H1, "db");
        rig.catalog.merge(vm(H2, "app", "db").ended(VmEntry.State.CRASHED));

        assertThat(rig.asks(30)).isEmpty();
        assertThat(rig.asks(1)).hasSize(1);
    }

    @Test
    void aVmStartsAfterItsTimeoutWithAnAlert() {
        vm(H1, "db");
        report(H1, Map.of());
        rig.catalog.merge(vm(H2, "app", "db").ended(VmEntry.State.CRASHED));

        assertThat(rig.asks(60)).isEmpty();
        assertThat(rig.alerts()).isEmpty();
        assertThat(rig.asks(1)).hasSize(1);
        assertThat(rig.alerts()).containsExactly("start-order-timeout");
    }

    @Test
    void anUnknownNameOrACycleIsARiskAndDelaysNothing() {
        VmEntry one = vm(H1, "one", "two", "nobody");
        VmEntry two = vm(H2, "two", "one");
        rig.run(1);
        assertThat(rig.status(one).code()).isEqualTo(VmStatus.AT_RISK);
        assertThat(rig.status(one).detail()).contains("nobody", "cycle");

        List.of(one, two).forEach(vm -> rig.catalog.merge(vm.ended(VmEntry.State.CRASHED)));
        assertThat(rig.asks(1)).hasSize(2);
    }

    @Test
    void aVmThatWaitsDoesNotTakeTheRoomOfTheOneThatItWaitsFor() {
        VmPolicy policy =
                new VmPolicy(null, 10, null, null, null).over(VmPolicy.ofGuest(List.of("db"), null, null, null));
        rig.vm(H1, 3_000, policy);
        VmEntry db = rig.vm(H2, VmProfile.plain("db", 3_000));
        rig.set(H1, CellFacts.Health.GONE);
        rig.set(H2, CellFacts.Health.GONE);

        assertThat(rig.asks(1))
                .singleElement()
                .satisfies(asked -> assertThat(asked.vm()).isEqualTo(db.vm()));
    }

    @Test
    void theLastFailedMigrationLeavesItsReasonAndNoReservation() {
        VmEntry vm = rig.describe(vm(H1, "web"), new Machine(H1, "", List.of(), false, false, null, false, List.of()));
        report(H1, Map.of(A, Grade.LASTING));
        report(H2, Map.of(A, Grade.SOUND));
        assertThat(moves()).containsExactly(H2);
        rig.fail(vm, H2, VmFailure.Kind.MIGRATION, 2);
        rig.permits.add(new PermitView(
                1, Permit.MOVE_CLAIM + "1", vm.vm(), H1, H2, 1, PermitStage.REDEEMED, "time", null, null));
        assertThat(rig.run(5)).containsExactly(new RecoveryCommand.EndReservation(H2, 1));
        rig.run(10);
        assertThat(rig.run(5)).as("its owner may be migrating it by now").isEmpty();

        rig.permits.clear();
        assertThat(rig.run(1)).isEmpty();
        assertThat(rig.status(vm).detail()).contains("no carrier", "libvirt's reason");
    }

    @Test
    void aHoldPutsOffMovesAndTheResetOfAHungGuest() {
        vm(H1, "web");
        VmEntry hung = vm(H1, "db");
        report(H1, Map.of(A, Grade.LASTING), new Vitals.Guest(hung.vm(), hung.run(), Vitals.Ailment.HUNG, ""));
        report(H2, Map.of(A, Grade.SOUND));
        rig.onHold = true;
        assertThat(rig.run(2)).isEmpty();
        assertThat(rig.status(hung).detail()).contains("on hold");

        rig.onHold = false;
        assertThat(rig.run(1))
                .anyMatch(VitalsPlanningTest::isReset)
                .hasAtLeastOneElementOfType(RecoveryCommand.MigrateVm.class);
    }

    private static boolean isReset(RecoveryCommand command) {
        return command instanceof RecoveryCommand.Tell<?> tell
                && tell.endpoint().equals(RecoveryCalls.RESET);
    }
}
