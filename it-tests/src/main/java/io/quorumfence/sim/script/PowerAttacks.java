package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.REBOOT;
import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Deadlines;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.config.Profile;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.HostId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Schedules around fence devices: intents and their ends. */
final class PowerAttacks {
    private static final VmId ANOTHER = new VmId(new UUID(7, 8));

    private PowerAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("H1b", "a holder decides a power intent and is stopped", PowerAttacks::h1b),
                new Attack("POWERALL", "everybody loses power while an intent is open", PowerAttacks::all15b),
                new Attack("POWERBACK", "the suspect is back while its off is on the way", PowerAttacks::back),
                new Attack("POWERRESTART", "the holder's agent restarts, its call goes on", () -> restart(false)),
                new Attack("POWERBOOT", "the cell is switched on, one host later than the others", PowerAttacks::boot),
                new Attack("POWERHOLDER", "the holder dies for good", PowerAttacks::holder),
                new Attack("intent-holder-ended", "the holder ends, and its call goes on", PowerAttacks::ended),
                new Attack("POWERUNSEEN", "the claimer's agent restarts, and saw nobody alive", PowerAttacks::unseen),
                new Attack("POWERHELDUP", "a holder is paused over the end of a call", PowerAttacks::heldUp),
                new Attack("POWERDISARM", "a holder's reaction is switched off", PowerAttacks::disarmed),
                new Attack("POWERUNFIT", "the claimer's reaction is switched off", () -> unfit(false)),
                new Attack("POWERUNFIT-HELD", "the holder's reaction is switched off", () -> unfit(true)),
                new Attack("POWERSHELL", "a shell proves h3 under an off, its sender is cut off", () -> shell(true)),
                new Attack("POWERSHELL-LATE", "the same, and the off works late", () -> shell(false)),
                new Attack("POWERLATER", "no host may send an off, and the BMC answers late", PowerAttacks::later),
                new Attack("POWERPAUSE", "an agent is paused for half its lease", PowerAttacks::paused),
                new Attack("POWERLOCK", "a holder's agent restarts, its locks are lost", () -> restart(true)));
    }

    private static Stage stage(int hosts, SelfFenceAction action, Duration flight) {
        return powered(Schedule.configs(hosts, 1, 1, Profile.FAST.deadlines(), action, hosts, false), flight);
    }

    static Stage powered(List<CellConfig> plain, Duration flight) {
        return powered(plain, flight, Duration.ofSeconds(6));
    }

    private static Stage powered(List<CellConfig> plain, Duration flight, Duration timeout) {
        FenceLadder.Methods powered = new FenceLadder.Methods(true, FenceLadder.Span.ALWAYS, FenceLadder.Span.ALWAYS);
        Map<HostId, FenceLadder.Methods> methods = new HashMap<>();
        plain.get(0).hosts().forEach(host -> methods.put(host, powered));
        FenceLadder ladder = new FenceLadder(methods, flight, timeout);
        return new Stage(plain.stream().map(one -> one.climbing(ladder)).toList(), 42);
    }

    static Stage stage(int hosts, SelfFenceAction action) {
        return stage(hosts, action, Duration.ofSeconds(1));
    }

    private static boolean isIntended(Stage stage) {
        return stageOf(stage) == ClaimStage.POWER_INTENT;
    }

    private static ClaimStage stageOf(Stage stage) {
        return stage.claimOn(3).map(Claim::stage).orElse(ClaimStage.WITHDRAWN);
    }

    private static SimHost holder(Stage stage) {
        return stage.cell.host(stage.claimOn(3).orElseThrow().claimer());
    }

    /** Waits for the intent on h3; its holder. */
    static SimHost intended(Stage stage) {
        stage.must(stage.await(12_000, () -> isIntended(stage)), "I7", "nobody intends to switch h3 off");
        return holder(stage);
    }

    private static int free(SimHost holder) {
        return holder.id.value().equals("h1") ? 2 : 1;
    }

    /**
     * The holder stands still for longer than its lease. Nobody ends its intent, its own watchdog ends it, and
     * until then the suspect's next incarnation runs no VM. What the holder had begun strikes nobody.
     */
    private static String h1b() {
        Stage stage = stage(4, REBOOT).vmOn(3);
        stage.cell.bootFloorNs = 300 * SimCell.MILLI;
        stage.isolate(3, 1);
        stage.h(3).agent.pause(12_000 * SimCell.MILLI, 0); // otherwise it may reboot before any peer intends an off
        SimHost holder = intended(stage);
        holder.agent.pause(40_000 * SimCell.MILLI, 0);
        stage.cell.hosts().forEach(host -> stage.cell.power.silent.add(host.id)); // what was begun goes on
        stage.isolate(3, -1);
        stage.powerOff(3);
        stage.h(3).powerOn();
        stage.await(5_000, () -> stage.leaseLives(3));
        stage.must(isIntended(stage), "PROOF", "the suspect's next boot has ended an intent whose holder is stopped");
        boolean may = PermitAttacks.mayStart(stage, ANOTHER, free(holder), 3);
        stage.must(!may, "BARRIER", "h3 may start a VM while a power intent on its last life is open");
        stage.await(40_000, () -> !isIntended(stage) && stage.leaseLives(3));
        stage.must(!isIntended(stage), "I7", "the holder was reset, and its intent is open for ever");
        stage.run(3_000);
        stage.must(stage.leaseLives(3), "I5", "h3 lives anew, and was switched off");
        return stage.verdict();
    }

    /** Its next kernel joins only when nothing that the last one sent can work any more, and that releases it. */
    private static String all15b() {
        Stage stage = stage(3, STOP_VMS, Duration.ofSeconds(4)).vmOn(3);
        stage.cell.power.late = 1;
        stage.isolate(3, 1);
        intended(stage);
        stage.run(400); // its off is on the way
        stage.cell.hosts().forEach(host -> stage.cell.power.silent.add(host.id));
        stage.cell.hosts().forEach(host -> host.powerOff("scripted"));
        stage.isolate(3, -1);
        stage.run(50);
        stage.cell.hosts().forEach(SimHost::powerOn);
        stage.await(25_000, () -> !isIntended(stage) && stage.leaseLives(1) && stage.leaseLives(2));
        stage.must(!isIntended(stage), "I7", "everybody is back, and the intent is open for ever");
        stage.run(1_000);
        if (!stage.h(3).powered) {
            stage.cell.power.switchOn(stage.h(3));
        }
        stage.run(20_000);
        boolean may = PermitAttacks.mayStart(stage, ANOTHER, 1, 3);
        stage.must(may, "I7", "the intent is released, and h3 may start nothing");
        return stage.verdict();
    }

    /** Rule 9 against an operator: the holder's own end is enforced until nothing of it can strike any more. */
    private static String disarmed() {
        Stage stage = stage(3, STOP_VMS, Duration.ofSeconds(3)).vmOn(3);
        stage.cell.power.late = 1;
        stage.isolate(3, 1);
        SimHost holder = intended(stage);
        ReactionAttacks.switched(stage, holder.index + 1, false);
        stage.await(20_000, () -> !isIntended(stage) || !holder.keeper.isBounded());
        stage.must(!isIntended(stage), "POWER", holder.id + " may be switching h3 off, and nothing ends it");
        stage.must(
                stage.await(10_000, () -> !holder.keeper.isBounded()), "DISARM", "the holder's expiry is never lifted");
        return stage.verdict();
    }

    /** Who switches nobody off any more leaves the claim to others, who do. */
    private static String unfit(boolean held) {
        Stage stage = logOnly(false);
        stage.cell.power.silent.add(stage.h(3).id);
        stage.isolate(3, 1);
        stage.must(stage.await(10_000, () -> stage.isClaimed(3) && (!held || isIntended(stage))), "I7", "no claim");
        ReactionAttacks.switched(stage, holder(stage).index + 1, false);
        stage.run(2_000);
        stage.cell.power.silent.clear();
        stage.run(120_000);
        stage.must(stage.isProven(3), "I7", "h3's device answers for two minutes, and nothing is proven");
        return stage.verdict();
    }

    private static String later() {
        Stage stage = stage(3, SelfFenceAction.LOG_ONLY).vmOn(3);
        stage.cell.power.silent.add(stage.h(3).id);
        stage.powerOff(3);
        stage.run(30_000);
        stage.must(stage.isClaimed(3), "SCRIPT", "no claim waits for a proof");
        stage.cell.power.silent.clear();
        DefaultCell.mustBeProven(stage, 3, 5_000);
        return stage.verdict();
    }

    /** Who is seen again is let go, but not before nothing can strike him any more. */
    private static String back() {
        Stage stage = stage(3, STOP_VMS, Duration.ofSeconds(3)).vmOn(3);
        stage.cell.power.late = 1;
        stage.isolate(3, 1);
        intended(stage);
        stage.await(2_000, () -> stage.cell.power.sent > 0);
        stage.isolate(3, -1);
        stage.await(20_000, () -> !isIntended(stage));
        stage.must(!isIntended(stage), "I7", "an intent on a host that was seen is open for ever");
        stage.run(3_000);
        return stage.verdict();
    }

    /** The next process of the agent does not take the last one's call for over because it has forgotten it. */
    private static String restart(boolean lockLost) {
        Stage stage = stage(3, STOP_VMS).vmOn(3);
        stage.cell.power.lockLost = lockLost;
        stage.cell.power.stallNs = 2_500 * SimCell.MILLI;
        stage.cell.power.late = 1;
        stage.isolate(3, 1);
        SimHost holder = intended(stage);
        stage.run(500);
        holder.agent.stop();
        stage.run(100);
        holder.agent.start();
        stage.must(
                stage.await(20_000, () -> stageOf(stage) != ClaimStage.POWER_INTENT),
                "I7",
                "the next process of the agent leaves its intent open");
        stage.run(15_000);
        stage.must(stage.isProven(3), "I7", "h3 was switched off or silent, and nothing is proven");
        return stage.verdict();
    }

    /** Silent to all since they began is a host that boots, too. */
    private static String boot() {
        Stage stage = stage(3, STOP_VMS);
        stage.cell.hosts().forEach(host -> host.powerOff("scripted"));
        stage.run(500);
        stage.h(1).powerOn();
        stage.h(2).powerOn();
        stage.cell.bootFloorNs = 9_000 * SimCell.MILLI;
        stage.h(3).powerOn();
        stage.run(16_000);
        stage.must(stage.cell.power.cuts == 0, "I5", "h3 was switched off as it booted");
        stage.must(stage.leaseLives(3), "I7", "h3 has booted, and holds no lease");
        return stage.verdict();
    }

    /** Proven by its own device to be gone, it holds nothing any more; its suspect is claimed again. */
    private static String holder() {
        Stage stage = stage(5, STOP_VMS).vmOn(3);
        stage.cell.power.silent.add(stage.h(3).id);
        stage.isolate(3, 1);
        SimHost holder = intended(stage);
        stage.run(1_500);
        holder.powerOff("scripted");
        stage.await(40_000, () -> stage.isProven(3) && stage.isGone(holder.index + 1));
        stage.must(stage.isProven(3), "I7", "the holder is proven gone, and h3 is nobody's for ever");
        stage.must(stage.record().gone().contains(holder.id), "I7", "the holder is not proven gone by its device");
        return stage.verdict();
    }

    /** The holder obeys the pill. Its watchdog is slow, so its fence agent lives to reach the device much later. */
    private static String ended() {
        Deadlines d = Profile.FAST.deadlines();
        Deadlines slow = new Deadlines(d.beat(), d.suspect(), d.self(), d.act(), Duration.ofSeconds(30), d.margin());
        List<CellConfig> configs = Schedule.configs(5, 3, 1, slow, STOP_VMS, 5, false);
        Stage stage = powered(configs, Duration.ofSeconds(1), Duration.ofSeconds(20));
        stage.vmOn(3).cell.power.stallNs = 19_000 * SimCell.MILLI;
        stage.isolate(3, 1);
        SimHost holder = intended(stage);
        int number = holder.index + 1;
        stage.run(200);
        stage.cell.power.silent.add(holder.id);
        stage.cell.power.lockLost = true; // the next agent cannot end the call
        stage.restartAgent(number, 100);
        stage.isolate(number, 1);
        stage.run(7_000);
        stage.hang(number, 0, -1);
        DefaultCell.mustBeProven(stage, number, 3_000);
        stage.must(stage.cell.power.sent == 0, "SCRIPT", "the off has left before its sender has ended");
        stage.must(stage.await(13_000, () -> stage.cell.power.sent > 0), "SCRIPT", "the off is never sent");
        stage.run(8_000);
        stage.must(stage.await(5_000, () -> !stage.record().isBarred(stage.h(3).id)), "I7", "the intent stays open");
        return stage.verdict();
    }

    /** What the shell has verified waits for the end of the off, and by then its claimer may judge nobody. */
    private static String shell(boolean idle) {
        Stage stage = logOnly(true);
        stage.cell.power.idle = idle ? 1 : 0; // an idle device lets h3 live on
        stage.cell.power.stallNs = 5_000 * SimCell.MILLI;
        stage.h(3).sshOpen = false;
        stage.isolate(3, 1);
        SimHost holder = intended(stage);
        stage.h(3).sshOpen = true;
        stage.must(stage.await(4_500, () -> !stage.vmRunsOn(3)), "SCRIPT", "no shell ends the VM in time");
        stage.run(200);
        stage.cell.cutAll(holder, 1);
        stage.must(stage.await(15_000, () -> stage.isProven(3)), "I7", "h3's VM was verified gone, and nobody says so");
        stage.run(6_000);
        return stage.verdict();
    }

    /** h3 promises no end of its own (log-only), so only its device can prove it. */
    static Stage logOnly(boolean shells) {
        var all = new ArrayList<>(Schedule.configs(4, 1, 1, Profile.FAST.deadlines(), STOP_VMS, 4, shells));
        all.set(2, all.get(2).under(Profile.FAST.deadlines(), SelfFenceAction.LOG_ONLY, WatchdogKind.DEVICE));
        return powered(all, Duration.ofSeconds(1)).vmOn(3);
    }

    private static String unseen() {
        Stage stage = logOnly(false);
        stage.isolate(3, 1);
        stage.must(stage.await(10_000, () -> stage.isClaimed(3)), "I7", "not claimed");
        SimHost claimer = holder(stage);
        claimer.agent.stop();
        stage.run(100);
        claimer.agent.start();
        return provenLater(stage);
    }

    static String provenLater(Stage stage) {
        stage.run(300_000);
        stage.must(stage.isProven(3), "I7", "its device answers for five minutes, h3 is not proven, " + stageOf(stage));
        return stage.verdict();
    }

    /** One pause of the holder's agent over the end of a call of a device that is silent for that long. */
    private static String heldUp() {
        Stage stage = logOnly(false);
        stage.cell.power.silent.add(stage.h(3).id);
        stage.isolate(3, 1);
        SimHost holder = intended(stage);
        stage.run(5_000);
        holder.agent.pause(3_200 * SimCell.MILLI, 0);
        stage.run(3_200);
        stage.cell.power.silent.clear();
        return provenLater(stage);
    }

    /** Profile fast: suspicion 2 s, lease 6 s. Nothing is wrong with the host, its VM, its keeper or its network. */
    private static String paused() {
        Stage stage = stage(3, STOP_VMS).vmOn(3);
        stage.h(3).agent.pause(3_500 * SimCell.MILLI, 0);
        stage.run(3_600);
        stage.must(stage.h(3).powered, "I5", "h3 was switched off: its agent paused 3.5 s, its lease lives 6 s");
        stage.run(20_000);
        stage.must(stage.vmRunsOn(3) && stage.leaseLives(3), "I5", "h3 has lost its VM");
        return stage.verdict();
    }
}
