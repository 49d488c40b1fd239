package io.quorumfence.sim.script;

import io.quorumfence.model.Permit;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation.RedeemAsked;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.world.SimCell;
import java.util.List;

/** The last host of a VM rejoins between the grant of a permit and its redemption. */
final class VoidPermitAttacks {
    private VoidPermitAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack(
                        "void-permit",
                        "a caller redeems a permit after the last host has rejoined, and does not cancel it",
                        VoidPermitAttacks::redeemedByCaller),
                new Attack("void-permit-hook", "the same, and the hook redeems it", VoidPermitAttacks::redeemedByHook));
    }

    private static String redeemedByCaller() {
        Stage stage = Stage.of(3, 1, SelfFenceAction.STOP_VMS);
        Permit permit = voidPermit(stage);
        ReplyCommand reply = stage.ask(2, id -> new RedeemAsked(id, permit.id(), permit.vm()));
        boolean told =
                reply instanceof ReplyCommand.ReplyRefused no && no.code().equals("proof-void");
        stage.must(told, "I2", "h2 answers " + reply + " for a void permit");
        stage.run(1_000);
        stage.must(PermitAttacks.mayStart(stage, Stage.VM, 1, 3), "I7", "a void permit blocks its VM");
        return stage.verdict();
    }

    private static String redeemedByHook() {
        Stage stage = HookAttacks.enforcing(false);
        voidPermit(stage);
        stage.must(!startsOnSecond(stage), "I2", "h2 starts the VM under a void permit");
        stage.must(startsOnSecond(stage), "I7", "a void permit blocks its VM");
        return stage.verdict();
    }

    private static boolean startsOnSecond(Stage stage) {
        stage.h(2).vms.start(Stage.VM, SimCell.MILLI, SimCell.MILLI);
        return stage.await(4_000, () -> stage.vmRunsOn(2));
    }

    /** h2 gets a permit by the proof of h1, and then h1 boots and joins. */
    private static Permit voidPermit(Stage stage) {
        stage.vmOn(1).powerOff(1);
        stage.must(stage.await(25_000, () -> stage.isProven(1)), "SCRIPT", "h1 is not proven");
        stage.run(2_000);
        PermitBasis proof =
                new PermitBasis.ProvenClaim(stage.claimOn(1).orElseThrow().token());
        Permit permit = PermitAttacks.asked(stage, Stage.VM, 1, 2, proof).orElseThrow();
        stage.h(1).powerOn();
        stage.must(stage.await(15_000, () -> stage.leaseLives(1)), "SCRIPT", "h1 does not rejoin");
        stage.run(2_000);
        return permit;
    }
}
