package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;
import static io.quorumfence.sim.script.PowerAttacks.intended;
import static io.quorumfence.sim.script.PowerAttacks.logOnly;
import static io.quorumfence.sim.script.PowerAttacks.provenLater;
import static io.quorumfence.sim.script.PowerAttacks.stage;

import io.quorumfence.model.Claim;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.sim.world.SimCell;
import java.util.List;

/** What the answers of a fence device prove, and what its silence does not. */
final class FenceDeviceAttacks {
    private FenceDeviceAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("POWER", "a host loses its power, its device answers", FenceDeviceAttacks::dead),
                new Attack("POWERALIVE", "a cut-off host is switched off with its VMs", FenceDeviceAttacks::alive),
                new Attack("POWERCUT", "an off ends VMs whose last writes are on their way", FenceDeviceAttacks::cut),
                new Attack("POWERIDLE", "a device accepts and does nothing", FenceDeviceAttacks::idle),
                new Attack("POWERSILENT", "a device never answers", FenceDeviceAttacks::silent),
                new Attack("POWERAWAY", "a device is away for a minute", FenceDeviceAttacks::away),
                new Attack(
                        "POWERWIRED",
                        "a device is configured as that of a host that is off",
                        FenceDeviceAttacks::wired));
    }

    private static boolean isProvenByPower(Stage stage) {
        return stage.claimOn(3)
                .flatMap(Claim::proof)
                .filter(proof -> proof.rung() == FencingMethod.POWER && proof.level() == ProofLevel.HOST_GONE)
                .isPresent();
    }

    private static String dead() {
        Stage stage = stage(3, STOP_VMS).vmOn(3);
        stage.powerOff(3);
        stage.must(
                stage.await(2_500, () -> stage.isProven(3)), "I7", "h3 is off, its device says so, nothing is proven");
        stage.must(isProvenByPower(stage) && stage.isGone(3), "I7", "h3 is off, and not proven by its device");
        stage.must(stage.cell.power.cuts == 0, "I5", "a host that is off was switched off");
        stage.run(4_000);
        return stage.verdict();
    }

    private static String alive() {
        Stage stage = stage(3, STOP_VMS).vmOn(3);
        stage.isolate(3, 1);
        stage.must(stage.await(11_500, () -> stage.isProven(3)), "I7", "h3's device answers, and nothing is proven");
        stage.must(isProvenByPower(stage) && stage.cell.power.cuts == 1, "I7", "h3 was not proven by its device");
        return stage.verdict();
    }

    /** h3 keeps its VM to the last, so what it has written may land for the flight time after the cut. */
    private static String cut() {
        Stage stage = logOnly(false);
        stage.isolate(3, 1);
        stage.must(stage.await(30_000, () -> stage.isProven(3)), "I7", "h3's device answers, and nothing is proven");
        stage.must(isProvenByPower(stage), "I7", "h3 was not proven by its device");
        return stage.verdict();
    }

    private static String idle() {
        Stage stage = stage(3, STOP_VMS).vmOn(3);
        stage.cell.power.idle = 1;
        stage.isolate(3, 1);
        stage.run(7_000);
        stage.must(
                !stage.isProven(3) || !stage.vmRunsOn(3), "PROOF", "a device accepted an off, and that was believed");
        stage.run(12_000);
        stage.must(stage.isProven(3), "I7", "a device that does nothing holds the time rung up");
        return stage.verdict();
    }

    /** Raced: the time method opens as if there were no device. */
    private static String silent() {
        Stage stage = stage(3, STOP_VMS).vmOn(3);
        stage.cell.power.silent.add(stage.h(3).id);
        stage.isolate(3, 1);
        long takeoverMs = SimCell.takeoverNs(stage.h(1).config) / SimCell.MILLI;
        boolean proven = stage.await(takeoverMs + 300, () -> stage.isProven(3));
        stage.must(proven, "I7", "a silent device holds the time rung up");
        stage.must(!isProvenByPower(stage), "PROOF", "a silent device proves");
        return stage.verdict();
    }

    private static String away() {
        Stage stage = logOnly(false);
        stage.cell.power.silent.add(stage.h(3).id);
        stage.isolate(3, 1);
        intended(stage);
        stage.run(60_000);
        stage.cell.power.silent.clear();
        return provenLater(stage);
    }

    private static String wired() {
        Stage stage = stage(5, STOP_VMS).vmOn(3);
        stage.cell.power.wired.put(stage.h(3).id, stage.h(4).id);
        stage.powerOff(4);
        stage.await(12_000, () -> stage.isGone(4));
        stage.run(30_000);
        stage.isolate(3, 1);
        stage.await(7_000, () -> stage.isProven(3));
        stage.must(!(stage.isProven(3) && stage.vmRunsOn(3)), "I1", "h3 is proven by power, and its VM runs");
        return stage.verdict();
    }
}
