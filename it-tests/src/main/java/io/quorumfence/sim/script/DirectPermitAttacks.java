package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;
import static io.quorumfence.sim.script.Stage.VM;

import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.config.Profile;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimOwners;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Rule 23. Unless recovery plays, h1 is proven gone and the script asks h2 for a direct permit of its VM. */
final class DirectPermitAttacks {
    private static final String REQUEST = RecoveryCalls.REQUEST_PREFIX + "1" + RecoveryCalls.DIRECT_SUFFIX;

    private final Stage stage =
            DefaultCell.withVms(DefaultCell.enforcing(3, Profile.FAST, STOP_VMS).vmOn(1), 2, 3);

    private DirectPermitAttacks() {
        stage.powerOff(1);
        DefaultCell.mustBeProven(stage, 1, DefaultCell.FAST_BUDGET_MS + 1_000);
        stage.run(1_000);
    }

    static List<Attack> all() {
        return List.of(
                new Attack(
                        "direct-second-start",
                        "a start fails, and recovery's report of that arrives during the next",
                        () -> new DirectPermitAttacks().secondStart(true)),
                new Attack(
                        "direct-given-back",
                        "the same after a start that never reached the hook",
                        () -> new DirectPermitAttacks().secondStart(false)),
                new Attack(
                        "direct-old-beat",
                        "the last stored beat names the VM",
                        () -> new DirectPermitAttacks().oldBeat()),
                new Attack(
                        "direct-successor",
                        "the agent restarts before tmpfs shows the permit",
                        () -> new DirectPermitAttacks().successor()),
                RecoveryStage.attack(
                        "direct-without-an-order", "its coordinator dies for good", DirectPermitAttacks::unordered),
                RecoveryStage.attack(
                        "direct-destination-dies",
                        "between the permit and the start",
                        5,
                        SimOwners.Setup.PLAIN,
                        DirectPermitAttacks::destinationDies));
    }

    private RequestObservation grant(ReplyId id) {
        PermitBasis proof =
                new PermitBasis.ProvenClaim(stage.claimOn(1).orElseThrow().token());
        return new RequestObservation.GrantAsked(id, REQUEST, VM, stage.h(1).id, stage.h(2).id, proof, 120_000);
    }

    private static Optional<Permit> direct(Stage stage) {
        return stage.record().permits().stream()
                .filter(permit -> RecoveryCalls.isDirect(permit.requestId()) && permit.stage() == PermitStage.REDEEMED)
                .findFirst();
    }

    private boolean redeems(long permit) {
        return stage.ask(2, id -> new RequestObservation.RedeemAsked(id, permit, VM))
                instanceof ReplyCommand.ReplyPermit;
    }

    private String secondStart(boolean asksHook) {
        stage.ask(2, this::grant);
        long permit = direct(stage).orElseThrow().id();
        stage.must(redeems(permit), "I7", "the permit is refused");
        if (asksHook) {
            stage.h(2).vms.isQemuBroken = true;
            DefaultCell.start(stage, 2, VM);
            stage.run(500);
            stage.h(2).vms.isQemuBroken = false;
        } else {
            stage.ask(2, id -> new RequestObservation.EndAsked(id, permit, false));
        }
        stage.h(2).vms.hidesStarting = true;
        stage.h(2).vms.start(VM, SimCell.MILLI, 8_000 * SimCell.MILLI);
        stage.run(500);
        stage.ask(2, id -> new RequestObservation.EndAsked(id, permit, true));
        stage.run(3_000);
        DefaultCell.start(stage, 3, VM);
        stage.run(6_000);
        stage.must(stage.vmRunsOn(2), "I7", "the second start on h2 is refused");
        return stage.verdict();
    }

    /** A start by hand is in h2's list when the permit is decided, and h2 stores no beat after that. */
    private String oldBeat() {
        IntStream.range(0, 3).forEach(storage -> stage.slow(2, storage));
        stage.cell.calls.call(stage.cell.faults.gates(), stage.h(2), this::grant, reply -> {});
        stage.run(20);
        stage.h(2).vms.listsStarting = true;
        stage.h(2).vms.start(VM, 3_000 * SimCell.MILLI, SimCell.MILLI);
        stage.await(
                2_000,
                () -> !CoreView.of(stage.cell.agent(stage.h(2).id))
                        .unstartedPermits()
                        .isEmpty());
        stage.hangStorages(2, 1);
        stage.must(redeems(direct(stage).orElseThrow().id()), "SCRIPT", "the permit is refused");
        stage.run(4_000);
        stage.must(!stage.vmRunsOn(2), "PROOF", "a claimer would take this start for one that is over");
        return stage.verdict();
    }

    /** Its predecessor may have proposed the permit's end, so the successor has to ask the record. */
    private String successor() {
        stage.h(2).tmpfsLagNs = 60_000 * SimCell.MILLI;
        stage.ask(2, this::grant);
        long permit = direct(stage).orElseThrow().id();
        stage.h(2).agent.stop();
        stage.h(2).tmpfsLagNs = 0;
        stage.h(2).agent.start();
        stage.run(2_000);
        stage.hangStorages(2, 1);
        stage.must(!redeems(permit), "I2", "a permit is redeemed on the mere sight of the record");
        return stage.verdict();
    }

    private static void unordered(RecoveryStage cell) {
        cell.loseFirstHost();
        cell.within(RecoveryStage.START_MS, () -> direct(cell.stage).isPresent(), "no direct permit");
        cell.coordinator.kill();
        cell.run(5_000);
        cell.stage.must(direct(cell.stage).isPresent(), "I7", "the permit does not wait for its order");
        cell.within(7_000, () -> direct(cell.stage).isEmpty(), "the permit stays without an order");
        cell.recovery.startCoordinator();
        cell.within(2 * RecoveryStage.START_MS, () -> cell.runs(RecoveryStage.VM), "the VM does not run");
        cell.mustHaveStarted(1, 10_000);
    }

    private static void destinationDies(RecoveryStage cell) {
        cell.loseFirstHost();
        cell.within(RecoveryStage.START_MS, () -> direct(cell.stage).isPresent(), "no direct permit");
        cell.stage.cell.host(direct(cell.stage).orElseThrow().destination()).powerOff("scripted");
        cell.within(2 * DefaultCell.FAST_BUDGET_MS, () -> cell.runs(RecoveryStage.VM), "the VM does not move on");
    }
}
