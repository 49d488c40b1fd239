package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts.Health;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.Machine.Hold;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.model.recovery.Part.Flaw;
import io.quorumfence.model.recovery.Part.Use;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure.Kind;
import io.quorumfence.model.recovery.VmPolicy;
import io.quorumfence.model.recovery.VmProfile;
import io.quorumfence.model.recovery.VolumeFact;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A VM restarts and migrates only as the machine that it was. */
class MachinePlacementTest {
    private static final Part DISK = new Part("path /srv/a.img", Use.DISK, List.of("export nfs:/a.img"));
    private static final VmPolicy ON_H2 = new VmPolicy(null, null, List.of(H2), null, null);

    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);

    @BeforeEach
    void loseH1() {
        List.of(H1, H2, H3).forEach(host -> rig.survey(host, Map.of()));
        rig.set(H1, Health.GONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {Hold.BLOCK_JOB, Hold.OVERLAY, Hold.UNDEFINED})
    void aHeldVmWaitsUntilItIsReleased(String code) {
        VmEntry vm = rig.machine(H1, DISK);
        rig.describe(vm, requireNonNull(vm.machine()).held(new Hold(code, "the doubt")));
        assertThat(rig.run(3)).isEmpty();
        assertThat(rig.status(vm).code()).isEqualTo(code);
        assertThat(rig.status(vm).detail()).contains("the doubt", "qf vm retry");
        assertThat(rig.alerts()).containsExactly("recovery-held");
        rig.describe(vm, requireNonNull(vm.machine()).released(false));
        assertThat(rig.asks(1)).hasSize(1);
    }

    @Test
    void waitsForTheNextCommandOfARepair() {
        List.of(H2, H3).forEach(host -> rig.survey(host, Map.of(DISK, Flaw.MISSING)));
        VmEntry vm = rig.machine(H1, DISK);
        assertThat(rig.run(1)).isEmpty();
        rig.describe(vm, new Machine(H1, "detached", List.of(), false, false, null, false, List.of()));
        assertThat(rig.run(4)).isEmpty();
        assertThat(rig.status(vm).code()).isEqualTo("just-edited");
        assertThat(rig.asks(2)).hasSize(1);
    }

    @Test
    void aStartThatOnlyAHeartbeatShowsNeedsNoOperatorWhileItsHostLives() {
        VmEntry vm = rig.machine(H1, DISK);
        rig.grantDirect(vm, H2);
        rig.catalog.merge(
                new Catalog.Sync(List.of(new Catalog.Change(vm.vm(), vm.run() + 1, 0, H2)), List.of(), List.of()));
        assertThat(rig.run(3)).isEmpty();
        assertThat(rig.status(vm).phase()).isEqualTo(VmStatus.Phase.STARTING);
        rig.set(H2, CellFacts.Health.GONE);
        assertThat(rig.run(1)).isEmpty();
        assertThat(rig.status(vm).code()).isEqualTo(Hold.BEHIND);
    }

    @Test
    void holdsAVmUntilTheChangeThatAHeartbeatAnnouncedArrives() {
        VmEntry vm = rig.machine(H1, DISK);
        rig.announce(vm, vm.edit() + 1);
        rig.grant(vm, H2);
        assertThat(rig.run(3)).isEmpty();
        assertThat(rig.status(vm).code()).isEqualTo(Hold.BEHIND);
        rig.describe(vm, requireNonNull(vm.machine()));
        assertThat(rig.run(1)).singleElement().matches(PlannerRig::isOrder);
    }

    @ParameterizedTest
    @EnumSource(names = {"SAME", "BACKING", "DISK", "SHARED_DISK"})
    void aPartWithoutAnIdTiesTheVmUnlessItsPolicyNamesHosts(Use use) {
        VmEntry vm = rig.machine(H1, Part.of("path /local/a", use));
        assertThat(rig.run(1)).isEmpty();
        assertThat(rig.status(vm).detail()).contains("/local/a", "is local to h1");
        rig.policy(vm.vm(), ON_H2);
        assertThat(rig.destinations(1)).containsExactly(H2);
    }

    @ParameterizedTest
    @CsvSource({
        "HUNG, gets no answer, 0",
        "UNCHECKED, not checked, 0",
        "MISSING, not see, 0",
        "UNUSABLE, cannot use, 0",
        "UNPREPARED, if a libvirt hook makes it, 1",
        "OTHER_SERVER, from another server, 1",
        "DIFFERENT, something else, 0"
    })
    void aFlawKeepsTheVmOffTheHost(Flaw flaw, String reason, int asksOnceNamed) {
        VmEntry vm = rig.machine(H1, DISK);
        List.of(H2, H3).forEach(host -> rig.survey(host, Map.of(DISK, flaw)));
        assertThat(rig.run(1)).isEmpty();
        assertThat(rig.status(vm).detail()).contains(reason);
        rig.policy(vm.vm(), ON_H2);
        assertThat(rig.asks(1)).hasSize(asksOnceNamed);
    }

    @Test
    void aFlawIsAboutOneFileAndNotAboutItsName() {
        rig.machine(H1, DISK);
        rig.survey(H2, Map.of(new Part(DISK.need(), Use.DISK, List.of("export other:/b.img")), Flaw.DIFFERENT));
        assertThat(rig.destinations(1)).containsExactly(H2);
    }

    @ParameterizedTest
    @CsvSource({"DISK, SLOW", "DISK, HUNG", "OPTIONAL, MISSING"})
    void passesOverAHostWithAFlaw(Use use, Flaw flaw) {
        Part part = new Part(DISK.need(), use, DISK.ids());
        rig.machine(H1, part);
        rig.survey(H2, Map.of(part, flaw));
        assertThat(rig.destinations(1)).containsExactly(H3);
    }

    @ParameterizedTest
    @CsvSource({"false, false, h2", "true, false, h3", "true, true, h2"})
    void prefersAHostWithAReplica(boolean isH2Remote, boolean isH3Remote, String destination) {
        rig.machine(H1, DISK);
        rig.survey(H2, isH2Remote ? drawback(VolumeFact.REMOTE) : List.of());
        rig.survey(H3, isH3Remote ? drawback(VolumeFact.REMOTE) : List.of());
        assertThat(rig.destinations(1)).containsExactly(destination.equals("h2") ? H2 : H3);
    }

    @Test
    void aDrainAvoidsAHostWhoseConnectionAllowsOnePrimary() {
        rig.set(H1, Health.FIT);
        VmEntry vm = rig.machine(H1, DISK);
        rig.survey(H2, drawback(VolumeFact.BUSY));
        drain(H1);
        rig.run(2);
        assertThat(rig.status(vm).destination()).isEqualTo(H3);
    }

    private static List<RecoveryCalls.Finding> drawback(VolumeFact fact) {
        return VolumeFact.drawbacks(DISK, Part.View.present(DISK.ids()).with(Map.of(fact, "why")))
                .toList();
    }

    @Test
    void aSlowHostIsBetterThanNone() {
        rig.machine(H1, DISK);
        rig.survey(H2, Map.of(DISK, Flaw.MISSING));
        rig.survey(H3, Map.of(DISK, Flaw.SLOW));
        assertThat(rig.destinations(1)).containsExactly(H3);
    }

    @Test
    void leavesAHostThatBecomesSlowWhileTheProofIsAwaited() {
        rig.machine(H1, DISK);
        rig.set(H1, Health.SUSPECTED);
        assertThat(rig.destinations(1)).containsExactly(H2);
        rig.survey(H2, Map.of(DISK, Flaw.SLOW));
        assertThat(rig.destinations(2)).containsExactly(H3);
    }

    @Test
    void startsNoVmOnADiskThatAnotherUsesUnderAnyName() {
        VmEntry vm = rig.machine(H1, DISK);
        rig.machine(H3, new Part("path /mnt/a.img", Use.DISK, DISK.ids()));
        assertThat(rig.run(1)).isEmpty();
        assertThat(rig.status(vm).detail()).contains("uses its disk, path /srv/a.img");
    }

    /** The destination's start check finds the overlay of a stopped VM, if it still exists. */
    @ParameterizedTest
    @CsvSource({"CRASHED, true", "STOPPED, false"})
    void startsNoVmOnTheBackingFileOfALaterVmThatIsDown(VmEntry.State state, boolean blocks) {
        VmEntry vm = rig.machine(H1, DISK);
        VmEntry later = rig.machine(H3, new Part(DISK.need(), Use.BACKING, DISK.ids()));
        rig.catalog.merge(later.numbered(vm.stamp() + 1, 0).ended(state));

        assertThat(rig.asks(1).stream().noneMatch(ask -> ask.vm().equals(vm.vm())))
                .isEqualTo(blocks);
        assertThat(rig.status(vm).detail().contains("has since used its disk")).isEqualTo(blocks);
    }

    @ParameterizedTest
    @CsvSource({"DISK, 1", "SHARED_DISK, 2", "BACKING, 2"})
    void startsTwoVmsOnOneImageOnlyIfBothShareIt(Use use, int asks) {
        rig.machine(H1, new Part(DISK.need(), use, DISK.ids()));
        rig.machine(H1, new Part(DISK.need(), use, DISK.ids()));
        assertThat(rig.asks(1)).hasSize(asks);
    }

    @Test
    void anEntryWithoutAMachineIsPlacedByNames() {
        rig.vm(H1, new VmProfile("a", 1, List.of("path /a"), VmPolicy.UNSET, false, "", false, List.of()));
        rig.capacities.put(
                H2,
                new RecoveryCalls.Capacity(
                        "", 9_999, 9_999, List.of("path /a"), List.of(), RecoveryCalls.Survey.EMPTY));
        assertThat(rig.destinations(1)).containsExactly(H3);
    }

    @Test
    void aDrainEndsTheReservationOfADestinationThatFailedAndThenMovesOn() {
        rig.set(H1, Health.FIT);
        VmEntry vm = rig.machine(H1, DISK);
        drain(H1);
        rig.permits.add(
                new PermitView(7, Permit.MOVE_CLAIM + "1", vm.vm(), H1, H2, 1, PermitStage.REDEEMED, "", null, null));
        assertThat(rig.run(2)).isEmpty();
        rig.fail(vm, H2, Kind.MIGRATION, 2);
        assertThat(rig.run(2)).containsExactly(new RecoveryCommand.EndReservation(H2, 7));
        assertThat(rig.status(vm))
                .extracting(VmStatus::phase, VmStatus::code)
                .containsExactly(Phase.WAITING, "permit-open");
        assertThat(rig.status(vm).detail()).contains("libvirt's reason");
        rig.permits.clear();
        assertThat(rig.run(1)).hasExactlyElementsOfTypes(RecoveryCommand.MigrateVm.class);
        assertThat(rig.status(vm).destination()).isEqualTo(H3);
    }

    @Test
    void aDrainWaitsUntilTheDestinationHasHeardOfTheVm() {
        rig.set(H1, Health.FIT);
        VmEntry vm = rig.machine(H1, DISK);
        rig.announce(vm, vm.edit());
        drain(H1);
        assertThat(rig.run(2)).isEmpty();
        rig.catalog.merge(new Catalog.Sync(List.of(), List.of(new Catalog.Progress(H1, vm.stamp())), List.of()));
        assertThat(rig.run(1)).hasExactlyElementsOfTypes(RecoveryCommand.MigrateVm.class);
    }

    @Test
    void theShutOffVmsAreUnknownUntilTheHostReportsItsDrain() {
        rig.run(1);
        rig.planner.catalog().merge(draining(H2));
        assertThat(rig.planner.shutOff(H2)).isEmpty();
        drain(H2);
        rig.run(1);
        assertThat(rig.planner.shutOff(H2)).contains(List.of());
    }

    private void drain(HostId host) {
        rig.catalog.merge(draining(host));
    }

    private static Catalog.Changes draining(HostId host) {
        return new Catalog.Changes(List.of(), List.of(), List.of(new Catalog.Drain(host, 1, true, "me", "")));
    }
}
