package io.quorumfence.coordinator.recovery.core;

import static io.quorumfence.coordinator.recovery.core.PlannerRig.H1;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H2;
import static io.quorumfence.coordinator.recovery.core.PlannerRig.H3;
import static io.quorumfence.coordinator.recovery.core.Policies.NONE;
import static io.quorumfence.coordinator.recovery.core.Policies.apart;
import static io.quorumfence.coordinator.recovery.core.Policies.only;
import static io.quorumfence.coordinator.recovery.core.Policies.prefer;
import static io.quorumfence.coordinator.recovery.core.Policies.priority;
import static io.quorumfence.coordinator.recovery.core.Policies.spread;
import static io.quorumfence.coordinator.recovery.core.Policies.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.coordinator.recovery.core.plan.RecoveryCommand;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.model.recovery.Vitals;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlacementRulesTest {
    private final PlannerRig rig = new PlannerRig(RecoverySettings.Mode.RESTART);

    @Test
    void overlappingGroupsRestartOnOneHost() {
        rig.vm(H1, 1_000, together("a"));
        rig.vm(H1, 1_000, together("a", "b"));
        rig.vm(H1, 1_000, together("b").over(only(H1, H3)));
        rig.set(H1, CellFacts.Health.GONE);
        assertThat(rig.destinations(1)).containsExactly(H3, H3, H3);
    }

    @Test
    void aGroupThatFitsNoHostIsNamedBeforeAndAfterTheFailure() {
        VmEntry vm = rig.vm(H1, 3_000, together("shop"));
        rig.vm(H1, 3_000, together("shop"));
        rig.run(4);
        assertThat(rig.status(vm).code()).isEqualTo("at-risk");
        rig.set(H1, CellFacts.Health.GONE);
        assertThat(rig.run(1)).isEmpty();
        assertThat(rig.status(vm).detail()).contains("6000 MiB are needed for keep-together group shop");
    }

    @Test
    void aVmJoinsItsRunningPartnerAndElseStillRestarts() {
        rig.vm(H3, 1_500, together("a"));
        rig.vm(H3, 1_500, together("b"));
        rig.vm(H1, 1_000, together("a"));
        rig.vm(H1, 900, together("b"));
        rig.set(H1, CellFacts.Health.GONE);
        assertThat(rig.destinations(1)).containsExactly(H3, H2);
    }

    @Test
    void ofTwoPermitsThatSplitAGroupOnlyTheOlderIsUsed() {
        VmEntry first = rig.vm(H1, 1, together("a"));
        rig.grant(first, H3);
        rig.grant(rig.vm(H1, 1, together("a")), H2);
        rig.set(H1, CellFacts.Health.GONE);
        assertThat(rig.run(1)).containsExactly(PlannerRig.order(H3, first, 1));
    }

    @Test
    void vmsThatOnlyFitBesideTheirPartnerOneByOneUseTheirPermitsElsewhere() {
        rig.vm(H3, 3_000, together("a"));
        rig.grant(rig.vm(H1, 1_000, together("a")), H2);
        rig.grant(rig.vm(H1, 1_000, together("a")), H2);
        rig.set(H1, CellFacts.Health.GONE);
        assertThat(rig.run(1))
                .singleElement()
                .matches(command -> command instanceof RecoveryCommand.Tell<?> tell
                        && tell.order() instanceof RecoveryCalls.StartList list
                        && list.starts().size() == 2);
    }

    @Test
    void aVmGivesUpOnlyOnePermitForItsGroup() {
        rig.vm(H3, 1, together("a"));
        VmEntry vm = rig.vm(H1, 1, together("a"));
        rig.grant(vm, H2);
        rig.set(H1, CellFacts.Health.GONE);
        assertThat(rig.run(2)).isEmpty();
        rig.grant(vm, H2);
        rig.permits.remove(0);
        assertThat(rig.run(1)).singleElement().matches(PlannerRig::isOrder);
    }

    @Test
    void aVmLeavesItsGroupWhenThatHostKeepsRefusingIt() {
        rig.vm(H3, 1, together("a"));
        rig.fail(rig.vm(H1, 1, together("a")), H3, VmFailure.Kind.REFUSED, 2);
        rig.set(H1, CellFacts.Health.GONE);
        assertThat(rig.destinations(4)).containsExactly(H2);
    }

    @Test
    void aLesserVmDoesNotPushAnotherOntoAHostThatRefusesIt() {
        rig.vm(H3, 2_000, NONE);
        VmEntry first = rig.vm(H1, 2_000, priority(9));
        rig.vm(H1, 4_000, NONE);
        rig.fail(first, H3, VmFailure.Kind.REFUSED, 2);
        rig.set(H1, CellFacts.Health.GONE);
        rig.run(4);
        assertThat(rig.status(first).destination()).isEqualTo(H2);
    }

    @Test
    void aSplitGroupThatFitsNoHostRestartsAsItRan() {
        List.of(H1, H2)
                .forEach(host ->
                        rig.catalog.merge(rig.vm(host, 3_000, together("a")).ended(VmEntry.State.LOST)));
        assertThat(rig.destinations(1)).containsExactly(H1, H2);
    }

    @Test
    void aPartnerThatDoesNotMigrateKeepsItsGroupInPlace() {
        VmEntry vm = rig.vm(H1, 1, together("a"));
        rig.vm(H1, 1, VmPolicy.ofPlacement(List.of("a"), null, null, "stop"));
        Map.of(H1, Vitals.Grade.LASTING, H2, Vitals.Grade.SOUND).forEach((host, grade) -> {
            Vitals vitals = new Vitals(
                    List.of(new Vitals.Check(Vitals.DRAIN, grade, "is hot")), List.of(), List.of(), List.of());
            rig.capacities.put(
                    host,
                    new RecoveryCalls.Capacity(
                            "",
                            4_608,
                            4_608,
                            List.of(),
                            List.of(),
                            new RecoveryCalls.Survey(
                                    List.of(), List.of(), vitals, null, null, null, null, null, null)));
        });
        VmEntry free = rig.vm(H1);
        assertThat(rig.run(1)).singleElement().asString().contains(free.vm().toString());
        assertThat(rig.planMigration(vm, Optional.of(H2)).get(0).detail()).contains("maintenance policy");
    }

    @Test
    void aRequestedMoveWaitsIfItsHostHasFilledMeanwhile() {
        VmEntry vm = rig.vm(H1, 2_000, NONE);
        rig.catalog.merge(new Catalog.Changes(
                List.of(),
                List.of(),
                List.of(),
                null,
                null,
                List.of(rig.catalog.origin(vm).assigned(vm, H2))));
        rig.vm(H2, 3_000, NONE);
        assertThat(rig.run(8)).isEmpty();
    }

    @Test
    void aRequestedMigrationTakesTheGroupOrSaysWhyNot() {
        VmEntry vm = rig.vm(H1, 1_000, together("a"));
        rig.vm(H1, 1_000, together("a"));
        rig.vm(H2, 3_000, NONE);
        rig.run(1);
        assertThat(rig.planMigration(vm, Optional.empty()))
                .extracting(VmStatus::destination)
                .containsExactly(H3, H3);
        assertThat(rig.planMigration(vm, Optional.of(H2)).get(0).detail())
                .contains("h2 has 1096 MiB", "keep-together group a");
    }

    @Test
    void aVmDoesNotReturnWithoutItsGroup() {
        VmEntry vm = rig.vm(H1, 1, together("a"));
        rig.vm(H1, 1, together("a"));
        rig.catalog.merge(new Catalog.Changes(
                List.of(),
                List.of(),
                List.of(),
                null,
                null,
                List.of(rig.catalog.origin(vm).assigned(vm, H2))));
        assertThat(rig.run(8)).isEmpty();
        assertThat(rig.planner.returns().get(0).detail()).contains("keep-together group a");
    }

    @Test
    void anotherVmMakesWayBeforeASpreadGroupYields() {
        rig.vm(H2, 2_000, spread("dns"));
        rig.vm(H3, 1_500, NONE);
        rig.vm(H1, 2_000, priority(9));
        rig.vm(H1, 2_000, spread("dns"));
        rig.set(H1, CellFacts.Health.GONE);
        assertThat(rig.destinations(1)).containsExactly(H2, H3);
    }

    @Test
    void aSpreadGroupYieldsToALesserVmThatWouldStayDown() {
        rig.vm(H2, 2_000, spread("dns"));
        rig.vm(H1, 2_000, spread("dns").over(priority(9)));
        rig.vm(H1, 4_000, NONE);
        rig.set(H1, CellFacts.Health.GONE);
        assertThat(rig.destinations(1)).containsExactly(H2, H3);
    }

    @Test
    void spreadYieldsInADrainAndApartDoesNot() {
        rig.set(H3, CellFacts.Health.GONE);
        rig.vm(H2, 1, spread("dns").over(apart("db")));
        rig.vm(H1, 2, spread("dns"));
        rig.vm(H1, 1, apart("db"));
        rig.run(1);
        assertThat(rig.planner.planDrain(H1, rig.facts(), 0))
                .extracting(VmStatus::destination)
                .containsExactly(H2, null);
    }

    @Test
    void preferredHostsComeFirstUntilTheyAreFull() {
        IntStream.range(0, 3).forEach(n -> rig.vm(H1, 2_000, prefer(H1, H3)));
        rig.set(H1, CellFacts.Health.GONE);
        assertThat(rig.destinations(1)).containsExactly(H3, H3, H2);
    }

    @Test
    void eachStatusNamesItsBrokenRuleAndOnlyStrictOnesAlert() {
        Map<String, VmEntry> strict = Map.of(
                "keep-apart group db",
                rig.vm(H1, 1, apart("db")),
                "keep-together group a",
                rig.vm(H2, 1, together("a")),
                "allowed hosts are h3",
                rig.vm(H1, 1, only(H3)));
        Map<String, VmEntry> soft = Map.of(
                "spread group dns", rig.vm(H1, 1, spread("dns")), "preferred host (h2)", rig.vm(H1, 1, prefer(H2)));
        rig.vm(H1, 1, apart("db").over(spread("dns")).over(together("a")));
        rig.run(5);
        strict.forEach((text, vm) -> assertThat(rig.status(vm).toString()).contains("rule-broken", text));
        soft.forEach((text, vm) -> assertThat(rig.status(vm).toString()).contains("rule-yielded", text));
        assertThat(rig.planner.breakingRules()).hasSize(4);
    }

    @Test
    void contradictoryPoliciesAreRefusedWithTheReason() {
        rig.vm(H1, 1, together("a").over(apart("db")).over(spread("dns")).over(only(H1)));
        VmId vm = rig.vm(H1, 1, together("a")).vm();
        rig.run(1);
        Map.of(
                        apart("db"),
                        "both in keep-apart group db",
                        spread("dns"),
                        "both in spread group dns",
                        only(H2),
                        "no allowed host in common",
                        only(H1).over(prefer(H2)),
                        "prefers h2",
                        apart("a"),
                        "cannot be both")
                .forEach((policy, why) -> assertThat(
                                rig.planner.contradiction(vm, policy).orElse(""))
                        .contains(why));
        assertThat(rig.planner.contradiction(vm, only(H1, H2).over(apart("web"))))
                .isEmpty();
    }

    @Test
    void aContradictionInTheXmlIsReportedAndCostsNoVm() {
        VmEntry vm = rig.vm(H1, 1, together("a").over(apart("db")));
        rig.vm(H1, 1, together("a").over(apart("db")));
        rig.run(1);
        assertThat(rig.status(vm).detail()).contains("contradict");
        assertThat(rig.planner.contradiction(vm.vm(), priority(1))).isEmpty();
        rig.set(H1, CellFacts.Health.GONE);
        assertThat(rig.destinations(1)).containsExactly(H2, H3);
    }
}
