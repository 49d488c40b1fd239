package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.config.Deadlines;
import io.quorumfence.config.Profile;
import io.quorumfence.model.DeclaredClass;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** VMs of class ignore: what lives on must start nowhere else, and protection must not come back too early. */
final class ClassAttacks {
    private static final VmId OTHER = new VmId(new UUID(7, 9));

    private static final Deadlines LONG_ACT =
            new Deadlines(ms(500), ms(2_000), ms(6_000), ms(5_000), ms(2_000), ms(3_000));

    private ClassAttacks() {}

    private static Duration ms(long ms) {
        return Duration.ofMillis(ms);
    }

    static List<Attack> all() {
        return List.of(
                new Attack("CLASS", "an ignored VM outlives its host's end, and comes back", ClassAttacks::whole),
                new Attack("CLASSSHELL", "a shell ends the protected VM and spares the other", ClassAttacks::shell),
                new Attack("CLASSLATE", "protected again while the host that runs it is cut off", ClassAttacks::late),
                new Attack("CLASSAGAIN", "the same, and ignored again before it is over", ClassAttacks::again),
                new Attack("CLASSUNKEPT", "an agent ends before it keeps what it was told", ClassAttacks::unkept),
                new Attack("CLASSOLD", "an agent finds a record from before its life joined", ClassAttacks::old),
                new Attack("CLASSLATCHED", "a latched host says that it knows", ClassAttacks::latched),
                new Attack(
                        "CLASSDEFINED",
                        "a definition asks for a class, an operator for another",
                        ClassAttacks::defined),
                new Attack("CLASSKEPT", "an operator ignores a VM, its definition does not", ClassAttacks::kept),
                new Attack("CLASSOPEN", "ignored while its host is being fenced", ClassAttacks::open));
    }

    /** What came of the operator's wish: a class, or the code of a refusal. */
    static String classed(Stage stage, int agent, boolean ignore) {
        ReplyCommand reply = stage.ask(
                agent,
                id -> new RequestObservation.ClassAsked(id, "coordinator", Stage.VM, ignore, "operator", "scripted"));
        if (reply instanceof ReplyCommand.ReplyClass now) {
            return now.vmClass();
        }
        return reply instanceof ReplyCommand.ReplyRefused no ? no.code() : "no answer";
    }

    private static boolean isIgnored(Stage stage) {
        return stage.record().ignored().contains(Stage.VM);
    }

    /** Taken once, at the VM's start; then whoever spoke last holds. */
    private static String defined() {
        Stage stage = Stage.of(3, 1, STOP_VMS);
        stage.h(1).disks.declare(Stage.VM, DeclaredClass.IGNORE);
        stage.vmOn(1);
        stage.must(stage.await(5_000, () -> isIgnored(stage)), "CLASS", "the VM's definition was not taken");
        classed(stage, 2, false);
        stage.run(60_000);
        stage.must(!isIgnored(stage), "CLASS", "the VM's definition has overruled an operator");
        stage.h(1).disks.declare(Stage.VM, DeclaredClass.NONE);
        stage.run(1_000);
        stage.h(1).disks.declare(Stage.VM, DeclaredClass.IGNORE);
        stage.must(stage.await(5_000, () -> isIgnored(stage)), "CLASS", "a change of the definition was not taken");
        stage.h(1).disks.declare(Stage.VM, DeclaredClass.PROTECTED);
        stage.must(stage.await(5_000, () -> !isIgnored(stage)), "CLASS", "the VM is not protected again");
        return stage.verdict();
    }

    private static String kept() {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(1);
        stage.must(classed(stage, 2, true).equals("ignore"), "SCRIPT", "the VM is not ignored");
        stage.h(1).disks.declare(Stage.VM, DeclaredClass.PROTECTED);
        stage.run(5_000);
        stage.h(1).disks.declare(Stage.VM, DeclaredClass.NONE);
        stage.run(5_000);
        stage.must(isIgnored(stage), "CLASS", "the VM's definition has taken an operator's entry away");
        return stage.verdict();
    }

    /** Both VMs run on h1, whose keeper is armed for the protected one; the other is ignored. */
    private static Stage staged(boolean shells) {
        Stage stage = Stage.of(3, 1, STOP_VMS, Profile.FAST.deadlines(), shells);
        stage.h(1).adopt(OTHER);
        stage.vmOn(1);
        stage.must(classed(stage, 2, true).equals("ignore"), "SCRIPT", "the VM is not ignored");
        stage.run(1_000);
        return stage;
    }

    private static String started(Stage stage, VmId vm) {
        return started(stage, vm, 1);
    }

    /** Whether h2 gets a permit for the VM on the proof of its last host, and starts it. */
    static String started(Stage stage, VmId vm, int last) {
        var token = stage.claimOn(last).orElseThrow().token();
        ReplyCommand reply = stage.ask(
                2,
                id -> new RequestObservation.GrantAsked(
                        id,
                        "on-proof-" + id,
                        vm,
                        stage.h(last).id,
                        stage.h(2).id,
                        new PermitBasis.ProvenClaim(token),
                        60_000));
        if (!(reply instanceof ReplyCommand.ReplyPermit got)) {
            return reply instanceof ReplyCommand.ReplyRefused no ? no.code() : "no answer";
        }
        ReplyCommand redeemed = stage.ask(
                2, id -> new RequestObservation.RedeemAsked(id, got.permit().id(), vm));
        if (redeemed instanceof ReplyCommand.ReplyPermit) {
            stage.h(2).vms.start(vm, 0, 0);
            stage.run(500);
        }
        return redeemed instanceof ReplyCommand.ReplyPermit ? "started" : "not redeemed";
    }

    private static boolean isExempt(Stage stage) {
        return stage.record().exemption(Stage.VM).isPresent();
    }

    private static String whole() {
        Stage stage = staged(false);
        stage.isolate(1, 1);
        stage.must(stage.await(20_000, () -> stage.isProven(1)), "I7", "h1 is not proven by time");
        stage.must(!stage.h(1).vms.isRunning(OTHER), "I3", "the protected VM outlives its host's end");
        stage.must(stage.vmRunsOn(1), "CLASS", "the ignored VM was stopped");
        stage.must(started(stage, Stage.VM).equals("vm-not-protected"), "I2", "an ignored VM gets a permit");
        stage.must(started(stage, OTHER).equals("started"), "I7", "the protected VM gets none");
        stage.isolate(1, -1);
        stage.must(stage.await(20_000, () -> stage.leaseLives(1)), "I7", "h1 does not come back beside its VM");
        stage.must(stage.vmRunsOn(1), "CLASS", "the ignored VM was stopped when its host came back");
        stage.must(classed(stage, 3, false).equals("leaving"), "CLASS", "it is protected before anybody heard");
        stage.must(stage.await(5_000, () -> !isExempt(stage)), "I7", "it is not protected again");
        stage.run(3_000);
        var first = stage.claimOn(1).orElseThrow().token();
        stage.isolate(1, 1);
        boolean again = stage.await(
                25_000,
                () -> stage.claimOn(1)
                        .filter(claim -> claim.isProven() && !claim.token().equals(first))
                        .isPresent());
        stage.must(again, "I7", "h1 is not proven the second time");
        stage.must(started(stage, Stage.VM).equals("started"), "I7", "the VM that is protected again gets no permit");
        return stage.verdict();
    }

    private static String shell() {
        Stage stage = staged(true);
        stage.isolate(1, 1);
        stage.must(stage.await(5_500, () -> stage.isProven(1)), "I7", "no shell proves h1");
        stage.must(!stage.h(1).vms.isRunning(OTHER), "PROOF", "the shell left the protected VM");
        stage.run(15_000);
        stage.must(stage.vmRunsOn(1), "CLASS", "the ignored VM was stopped");
        stage.must(started(stage, Stage.VM).equals("vm-not-protected"), "I2", "an ignored VM gets a permit");
        return stage.verdict();
    }

    private static String late() {
        Stage stage = staged(false);
        stage.isolate(1, 1);
        stage.must(stage.await(20_000, () -> stage.isProven(1)), "I7", "h1 is not proven by time");
        stage.must(stage.vmRunsOn(1), "SCRIPT", "the ignored VM was stopped");
        classed(stage, 2, false);
        stage.run(5_000);
        stage.must(started(stage, Stage.VM).equals("vm-not-protected"), "I2", "it gets a permit while h1 runs it");
        return stage.verdict();
    }

    /** Found by seed 767518703: the new entry took the proof for one of before, which speaks of the VM. */
    private static String again() {
        Stage stage = staged(false);
        stage.isolate(1, 1);
        stage.must(stage.await(20_000, () -> stage.isProven(1)), "I7", "h1 is not proven by time");
        classed(stage, 2, false);
        stage.must(classed(stage, 2, true).equals("ignore"), "CLASS", "nobody may change his mind");
        classed(stage, 2, false);
        stage.run(3_000);
        stage.must(started(stage, Stage.VM).equals("vm-not-protected"), "I2", "it gets a permit while h1 runs it");
        return stage.verdict();
    }

    /** Its next agent begins with the old record, cut off, and spares the VM at its end. */
    private static String unkept() {
        Stage stage = staged(false);
        stage.cell.effects.tmpfsNs = 60_000 * SimCell.MILLI;
        classed(stage, 2, false);
        stage.run(1_000);
        stage.h(1).agent.stop();
        stage.isolate(1, 1);
        stage.cell.effects.tmpfsNs = SimCell.MILLI;
        stage.run(500);
        stage.h(1).agent.start();
        stage.must(stage.await(25_000, () -> stage.isProven(1)), "I7", "h1 is not proven by time");
        stage.must(started(stage, Stage.VM).equals("vm-not-protected"), "I2", "it gets a permit while h1 may run it");
        return stage.verdict();
    }

    /**
     * Its last incarnation was proven before the VM was ignored, so nobody waits for its word; the next one joins, and
     * its agent ends while tmpfs still says that the VM is spared. Nothing it would spare can have begun there.
     */
    private static String old() {
        Stage stage = Stage.of(3, 1, STOP_VMS, Profile.FAST.deadlines(), false).vmOn(1);
        SimHost host = stage.h(1);
        host.vms.libvirtHangs = true; // so that it stays latched while it reads of the class
        stage.isolate(1, 1);
        stage.must(stage.await(20_000, () -> stage.isProven(1)), "I7", "h1 is not proven by time");
        classed(stage, 2, true);
        stage.isolate(1, -1);
        stage.must(stage.await(9_000, () -> host.spares(Stage.VM)), "SCRIPT", "h1 does not read the class");
        stage.run(100);
        host.tmpfsLagNs = 60_000 * SimCell.MILLI;
        classed(stage, 2, false);
        stage.must(stage.await(9_000, () -> !isExempt(stage)), "I7", "it is not protected again");
        host.vms.libvirtHangs = false;
        stage.must(stage.await(9_000, () -> stage.leaseLives(1)), "I7", "h1 does not come back");
        stage.run(2_000);
        stage.must(
                !PermitAttacks.mayStart(stage, Stage.VM, 2, 1), "11", "h1 redeems what its next agent will not know");
        host.vms.start(Stage.VM, 0, 0);
        stage.run(500);
        host.agent.stop();
        stage.isolate(1, 1);
        host.tmpfsLagNs = 0;
        host.agent.start();
        stage.must(host.spares(Stage.VM), "SCRIPT", "its next agent finds a newer record");
        stage.run(25_000);
        stage.must(!stage.vmRunsOn(1), "I3", "h1 spares a VM that is protected");
        return stage.verdict();
    }

    /** By then a claim stands on it, whose proof left the VM out; it is in D state, so that nothing ends it. */
    private static String latched() {
        Stage stage = staged(false);
        stage.h(1).vms.libvirtHangs = true; // so that no next incarnation of it joins
        stage.isolate(1, 1);
        stage.must(stage.await(20_000, () -> stage.isProven(1)), "I7", "h1 is not proven by time");
        stage.h(1).vms.stuckOnKill = true;
        classed(stage, 2, false);
        stage.run(500);
        stage.isolate(1, -1);
        stage.run(3_000);
        started(stage, Stage.VM);
        return stage.verdict();
    }

    /** Its first stop fails; at the next it has read that the VM is ignored. That claim's token is the older number. */
    private static String open() {
        Stage stage = Stage.of(3, 1, STOP_VMS, LONG_ACT, false);
        stage.vmOn(1);
        stage.slow(1, 0); // it is cut off again before its next incarnation joins
        stage.h(1).vms.stuckOnKill = true;
        stage.isolate(1, 1);
        stage.must(stage.await(5_500, () -> stage.isClaimed(1)), "SCRIPT", "h1 is not claimed");
        stage.run(500);
        classed(stage, 2, true);
        stage.await(8_000, () -> !stage.leaseLives(1));
        stage.run(600);
        stage.isolate(1, -1);
        stage.await(4_000, () -> !stage.h(1).keeper.isBounded());
        stage.isolate(1, 1);
        stage.await(30_000, () -> stage.isProven(1));
        classed(stage, 2, false);
        stage.run(2_000);
        if (stage.isProven(1)) {
            started(stage, Stage.VM);
        }
        return stage.verdict();
    }
}
