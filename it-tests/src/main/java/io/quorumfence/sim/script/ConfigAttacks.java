package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.REBOOT;
import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.config.Profile;
import io.quorumfence.model.Claim;
import io.quorumfence.model.Permit;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.sim.world.ConfigChange;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Operators who edit agent.yaml and restart agents while something is under way. */
final class ConfigAttacks {
    private static final VmId OTHER = new VmId(new UUID(7, 8));

    private ConfigAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("H4b", "longer, then weaker terms while the storage is cut", ConfigAttacks::h4b),
                new Attack("CLEAREDBLIND", "a host that is cut off restarts its agent twice", ConfigAttacks::blind),
                new Attack("CLEAREDLATER", "what is read after the end tells of a redemption", ConfigAttacks::later),
                new Attack("CLAIMERCUT", "a claimer is cut off and beats on", ConfigAttacks::cut),
                new Attack(
                        "CLAIMERHEIR", "its agent restarts meanwhile, and knows the claim only", ConfigAttacks::heir),
                new Attack("STRANDED", "the claimer of a log-only host dies", ConfigAttacks::stranded),
                new Attack("SHADOWCLAIM", "a claimer is put into shadow mode", ConfigAttacks::shadow));
    }

    /**
     * Rule 4: what an incarnation has promised holds until both majorities have heard of something else, and here no
     * storage has; disarming is {@code TOOLATE}. Siblings hold a beat of profile fast that says reboot or stop-vms.
     */
    private static String h4b() {
        return Stream.of(false, true)
                .flatMap(byNetwork -> Stream.of(patient(byNetwork), logOnly(byNetwork)))
                .filter(broken -> !broken.isEmpty())
                .findFirst()
                .orElse("");
    }

    private static String patient(boolean byNetwork) {
        Stage stage = storageCut(STOP_VMS, byNetwork);
        stage.h(3).reconfigure(Profile.PATIENT.deadlines(), 100 * SimCell.MILLI);
        dies(stage, byNetwork);
        stage.must(stage.await(30_000, () -> stage.isProven(3)), "I7", "h3 had promised its end, and is not proven");
        return stage.verdict();
    }

    private static String logOnly(boolean byNetwork) {
        Stage stage = storageCut(REBOOT, byNetwork);
        stage.h(3).reconfigure(ConfigChange.LOG_ONLY, 100 * SimCell.MILLI);
        dies(stage, byNetwork);
        stage.run(30_000);
        stage.must(!stage.vmRunsOn(3), "I3", "h3 broke its promise when it was told to log only");
        return stage.verdict();
    }

    /** h1 gets no lease under the claim, so it has to withdraw the claim without one. */
    private static String stranded() {
        Stage stage = Stage.of(2, 1, STOP_VMS).vmOn(2);
        stage.h(1).reconfigure(ConfigChange.LOG_ONLY, 100 * SimCell.MILLI);
        stage.run(3_000);
        stage.h(1).adopt(OTHER);
        stage.isolate(1, 1);
        stage.run(10_000);
        stage.powerOff(2);
        stage.isolate(1, -1);
        stage.must(stage.isClaimed(1) && !stage.leaseLives(1), "SCRIPT", "h1 is not stranded");
        stage.must(stage.await(30_000, () -> stage.isProven(2)), "I7", "h2 is dead and not proven");
        stage.must(stage.await(30_000, () -> !stage.isClaimed(1) && stage.leaseLives(1)), "I7", "h1 stays claimed");
        stage.must(stage.h(1).vms.isRunning(OTHER), "I5", "h1 has lost its VM");
        return stage.verdict();
    }

    private static Stage storageCut(SelfFenceAction action, boolean byNetwork) {
        Stage stage = Stage.of(3, 1, action).vmOn(3);
        stage.hangStorages(3, 1);
        stage.cell.cutAll(stage.h(3), byNetwork ? 0 : 1);
        stage.run(1_000);
        return stage;
    }

    /** The next process lives by its peers for longer than a lease, or by nobody; then its keeper is alone. */
    private static void dies(Stage stage, boolean byNetwork) {
        stage.run(byNetwork ? 8_000 : 1_000);
        stage.must(stage.vmRunsOn(3) && stage.leaseLives(3), "I5", "h3 has a lease, and was ended");
        stage.cell.cutAll(stage.h(3), 1);
        stage.h(3).agent.stop();
    }

    /** The second process sees the VM and stops it, and has read no record; the third one has seen nothing. */
    private static String blind() {
        Stage stage = Stage.of(3, 1, STOP_VMS);
        PermitAttacks.mayStart(stage, Stage.VM, 1, 3);
        stage.vmOn(3).isolate(3, 1);
        stage.run(1_000);
        stage.restartAgent(3, 200);
        stage.must(stage.await(15_000, () -> !stage.vmRunsOn(3)), "I3", "h3 left its end to the watchdog");
        stage.run(1_000);
        stage.restartAgent(3, 500);
        stage.run(1_000);
        stage.isolate(3, -1);
        stage.must(stage.await(15_000, () -> stage.leaseLives(3)), "I7", "h3 does not come back");
        stage.must(stage.cell.resets == 0, "I5", "h3 was reset");
        return stage.verdict();
    }

    /** Nobody was told of it, so nothing starts by it; its host has lifted its expiry by then. */
    private static String later() {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(3);
        Permit permit = PermitAttacks.granted(stage, OTHER, 1, 3);
        stage.cell.effects.tmpfsNs = 60_000 * SimCell.MILLI;
        boolean[] told = {false};
        stage.cell.calls.call(
                stage.cell.faults.gates(),
                stage.h(3),
                id -> new RequestObservation.RedeemAsked(id, permit.id(), OTHER),
                reply -> told[0] = reply instanceof ReplyCommand.ReplyPermit);
        stage.run(300);
        stage.isolate(3, 1);
        stage.h(3).agent.stop();
        stage.cell.effects.tmpfsNs = SimCell.MILLI;
        stage.run(200);
        stage.h(3).agent.start();
        stage.must(stage.await(15_000, () -> !stage.vmRunsOn(3)), "I3", "h3 left its end to the watchdog");
        stage.h(3).vms.libvirtHangs = true;
        stage.isolate(3, -1);
        stage.run(1_500);
        stage.h(3).vms.libvirtHangs = false;
        stage.must(!told[0], "SCRIPT", "the redemption was answered");
        stage.must(stage.await(20_000, () -> stage.leaseLives(3)), "I7", "h3 does not come back");
        return stage.verdict();
    }

    private static String heir() {
        Stage stage = Stage.of(4, 1, STOP_VMS).vmOn(4);
        stage.powerOff(4);
        stage.must(stage.await(9_000, () -> stage.isClaimed(4)), "I7", "nobody claims h4");
        SimHost claimer = stage.cell.host(stage.claimOn(4).map(Claim::claimer).orElseThrow());
        claimer.agent.stop();
        stage.cell.cutAll(claimer, 1);
        stage.run(100);
        claimer.agent.start();
        stage.must(stage.await(60_000, () -> stage.isProven(4)), "I7", "an heir that is cut off keeps h4 claimed");
        return stage.verdict();
    }

    /** Its beats land, so nobody suspects it; it reaches no peer, so it may judge nobody. */
    private static String cut() {
        Stage stage = Stage.of(4, 1, STOP_VMS).vmOn(4);
        stage.powerOff(4);
        stage.must(stage.await(9_000, () -> stage.isClaimed(4)), "I7", "nobody claims h4");
        stage.cell.cutAll(stage.cell.host(stage.claimOn(4).map(Claim::claimer).orElseThrow()), 1);
        stage.must(stage.await(40_000, () -> stage.isProven(4)), "I7", "a claimer that is cut off keeps h4 claimed");
        return stage.verdict();
    }

    /** It claims nobody any more, and what it had claimed waits for it. */
    private static String shadow() {
        Stage stage = Stage.of(4, 1, STOP_VMS).vmOn(4);
        stage.powerOff(4);
        stage.must(stage.await(9_000, () -> stage.isClaimed(4)), "I7", "nobody claims h4");
        SimHost claimer = stage.cell.host(stage.claimOn(4).map(Claim::claimer).orElseThrow());
        claimer.reconfigure(ConfigChange.SHADOW, 300 * SimCell.MILLI);
        stage.must(stage.await(40_000, () -> stage.isProven(4)), "I7", "a claimer in shadow mode keeps h4 claimed");
        return stage.verdict();
    }
}
