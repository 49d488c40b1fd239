package io.quorumfence.sim.script;

import static io.quorumfence.model.SelfFenceAction.REBOOT;
import static io.quorumfence.model.SelfFenceAction.STOP_VMS;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Deadlines;
import io.quorumfence.config.FenceLadder;
import io.quorumfence.config.Profile;
import io.quorumfence.model.HostId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.sim.schedule.Schedule;
import io.quorumfence.sim.world.ConfigChange;
import io.quorumfence.sim.world.SimCell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/** Hosts that fail or come back one after the other, in cells where nobody but time proves them. */
final class SurvivorAttacks {
    private static final VmId OTHER = new VmId(new UUID(7, 8));
    /** Published for profile fast, from the loss of power to the permit. */
    private static final long BUDGET_MS = 15_000;

    private SurvivorAttacks() {}

    static List<Attack> all() {
        return List.of(
                new Attack("LASTOF3", "two of three lose power, one after the other", SurvivorAttacks::lastOfThree),
                new Attack("LASTOF5", "four of five do", SurvivorAttacks::lastOfFive),
                new Attack("COMESBACK", "who was proven by time comes back and hears the next", SurvivorAttacks::back),
                new Attack("BACKBESIDE", "a host is back while another one is being proven", SurvivorAttacks::beside),
                new Attack(
                        "SHOWNONCE", "an idle host arms, tells one peer, and falls silent", SurvivorAttacks::shownOnce),
                new Attack("ALONELAST", "the last survivor dies before the first dead is back", SurvivorAttacks::alone),
                new Attack("PAIRLAST", "two die together while a third is out of the counts", SurvivorAttacks::pair),
                new Attack("TOGETHER", "two of five lose power in the same instant", () -> together(REBOOT)),
                new Attack(
                        "TOGETHER-STOP",
                        "the same, and time proves an end of their VMs only",
                        () -> together(STOP_VMS)),
                new Attack("RACK", "nearly half of a larger cell loses its power at once", SurvivorAttacks::rack),
                new Attack("epoch-dropped", "the record drops the epoch of a dead host", SurvivorAttacks::dropped),
                new Attack(
                        "epoch-kept", "one peer fails again and again beside a dead host", SurvivorAttacks::repeated),
                new Attack("EPOCHLOST", "an agent ends before it has kept the count it shows", SurvivorAttacks::epoch),
                new Attack("POWERPAIR", "the same, and their devices say off", SurvivorAttacks::poweredPair),
                new Attack("BLINDTHIRD", "one of three lost its storages, and another dies", SurvivorAttacks::blind),
                new Attack(
                        "ONCEALIVE", "a shell finds a VM alive, and then the host dies", SurvivorAttacks::onceAlive));
    }

    /** The first is proven by time: its VMs are gone, and nobody knows of its kernel. */
    private static String lastOfThree() {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(2);
        stage.h(3).adopt(OTHER);
        stage.run(2_000);
        return lastOne(stage);
    }

    private static String lastOne(Stage stage) {
        for (int host = 2; host <= 3; host++) {
            int dead = host;
            stage.powerOff(dead);
            stage.must(stage.await(40_000, () -> stage.isProven(dead)), "I7", "h" + dead + " is not proven");
            stage.must(
                    !stage.isGone(dead),
                    "PROOF",
                    "h" + dead + " had promised an end of its VMs only, and left the counts");
        }
        return stage.verdict();
    }

    private static String lastOfFive() {
        Stage stage = Stage.of(5, 3, STOP_VMS).vmOn(2);
        for (int host = 3; host <= 5; host++) {
            stage.h(host).adopt(new VmId(new UUID(8, host)));
        }
        stage.run(4_000);
        for (int host = 2; host <= 5; host++) {
            int dead = host;
            stage.powerOff(dead);
            stage.must(stage.await(40_000, () -> stage.isProven(dead)), "I7", "h" + dead + " is not proven");
        }
        return stage.verdict();
    }

    /** The living alone block every majority that either may renew with, so neither waits for the other's end. */
    private static String together(SelfFenceAction action) {
        Stage stage = Stage.of(5, 1, action).vmOn(4);
        stage.h(5).adopt(OTHER);
        stage.run(2_000);
        stage.powerOff(4);
        stage.powerOff(5);
        boolean both = stage.await(BUDGET_MS, () -> stage.isProven(4) && stage.isProven(5));
        stage.must(both, "I7", "h4 and h5 died together, and one of them is not proven in time");
        return stage.verdict();
    }

    /** All of them counted with the epoch before the first was gone, and each that is gone begins another one. */
    private static String rack() {
        int hosts = 21;
        int dead = hosts - Quorum.majority(hosts);
        Stage stage = new Stage(Schedule.configs(hosts, 1, 1, Profile.FAST.deadlines(), REBOOT, 0, false), 42);
        for (int host = 1; host <= dead; host++) {
            stage.h(host).adopt(new VmId(new UUID(8, host)));
        }
        stage.run(4_000);
        for (int host = 1; host <= dead; host++) {
            stage.powerOff(host);
        }
        stage.await(40_000, () -> stage.record().gone().size() == dead);
        int gone = stage.record().gone().size();
        stage.must(gone == dead, "I7", gone + " of " + dead + " hosts without power are proven gone");
        return stage.verdict();
    }

    /** These peers fail and rejoin in turn during the long lease of h1, which is dead. */
    private static Stage afterFailuresOf(int hosts, int... peers) {
        Deadlines fast = Profile.FAST.deadlines();
        Deadlines slow = new Deadlines(
                fast.beat(), fast.suspect(), Duration.ofSeconds(150), fast.act(), fast.watchdog(), fast.margin());
        List<CellConfig> configs = new ArrayList<>(Schedule.configs(hosts, 1, 1, fast, REBOOT, 0, false));
        configs.set(0, ConfigChange.with(configs.get(0), slow, REBOOT));
        Stage stage = new Stage(configs, 42).vmOn(1);
        stage.powerOff(1);
        for (int failure = 0; failure < peers.length; failure++) {
            int peer = peers[failure];
            stage.h(peer).adopt(new VmId(new UUID(8, failure)));
            stage.run(2_000);
            stage.powerOff(peer);
            stage.must(stage.await(30_000, () -> stage.isGone(peer)), "I7", "h" + peer + " is not proven");
            stage.h(peer).powerOn();
            stage.must(stage.await(30_000, () -> stage.leaseLives(peer)), "I7", "h" + peer + " does not rejoin");
        }
        return stage;
    }

    private static String repeated() {
        Stage stage = afterFailuresOf(5, 5, 5, 5, 5, 5);
        stage.must(stage.await(170_000, () -> stage.isProven(1)), "I7", "time does not prove h1");
        return stage.verdict();
    }

    /** The record cannot keep so many different sets, so an operator must confirm h1 dead. */
    private static String dropped() {
        Stage stage = afterFailuresOf(9, 2, 3, 4, 5, 6, 7, 8, 9);
        stage.must(!stage.await(170_000, () -> stage.isProven(1)), "PROOF", "time proves h1 without its epoch");
        for (int agent = 2; agent <= 9; agent++) {
            OperatorAttacks.told(stage, agent, 1, OperatorAttacks.incarnation(stage, 1), false);
        }
        stage.must(stage.await(45_000, () -> stage.isProven(1)), "I7", "the confirmation does not prove h1");
        return stage.verdict();
    }

    /** Its next incarnation acknowledges like any other, so from then on nobody counts on its silence. */
    private static String back() {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(3);
        stage.h(2).adopt(OTHER);
        stage.run(2_000);
        stage.isolate(2, 1);
        stage.must(stage.await(40_000, () -> stage.isProven(2)), "I7", "h2 is not proven");
        stage.hangStorages(3, 1);
        stage.run(500);
        stage.isolate(2, -1);
        stage.part(1, 3, 1); // h3 lives by h2 alone from now on, if it is back in time
        stage.run(40_000);
        return stage.verdict();
    }

    /** Nobody needs its promise, and it does not know how long the dead one has been silent. */
    private static String beside() {
        Stage stage = Stage.of(4, 1, REBOOT).vmOn(4);
        stage.h(2).adopt(OTHER);
        stage.run(2_000);
        stage.powerOff(2);
        stage.must(stage.await(40_000, () -> stage.isGone(2)), "SCRIPT", "h2 is not gone");
        stage.powerOff(4);
        stage.run(6_000);
        stage.h(2).powerOn();
        stage.must(stage.await(BUDGET_MS - 6_000, () -> stage.isProven(4)), "I7", "h4 is not proven in time");
        return stage.verdict();
    }

    /** Found by seed 7720000738: h1 had promised no end, and only h2 knows that it does now. */
    private static String shownOnce() {
        Stage stage = Stage.of(5, 1, REBOOT);
        stage.h(1).agent.stop();
        stage.run(1_000); // its last beat has been read
        for (int host = 1; host <= 5; host++) {
            stage.hangStorages(host, 1);
        }
        stage.run(12_000);
        stage.h(1).agent.kill(3);
        stage.h(1).agent.start();
        stage.cell.lock.hold(stage.h(5), stage.h(1).id);
        stage.run(2_200);
        for (int host = 1; host <= 5; host++) {
            stage.hangStorages(host, -1);
        }
        stage.must(stage.await(40_000, () -> stage.isProven(1)), "I7", "h1 had promised its end, and is not proven");
        return stage.verdict();
    }

    /** It counted alone, so time proves nothing of it: an operator's word does. */
    private static String alone() {
        Stage stage = Stage.of(2, 1, REBOOT).vmOn(2);
        stage.h(1).adopt(OTHER);
        stage.run(2_000);
        stage.powerOff(2);
        stage.must(stage.await(40_000, () -> stage.isGone(2)), "I7", "h2 is not gone");
        stage.run(2_000);
        stage.powerOff(1);
        stage.h(2).powerOn();
        stage.must(stage.await(20_000, () -> stage.leaseLives(2)), "I7", "h2 is not back");
        stage.run(10_000);
        OperatorAttacks.told(
                stage, 2, 1, stage.record().host(stage.h(1).id).orElseThrow().incarnation(), true);
        stage.must(stage.await(15_000, () -> stage.isProven(1)), "I7", "nobody can say that h1 is dead");
        return stage.verdict();
    }

    /** h1 and h2 lose their power while h4 is out of the counts, and then h4 is back. */
    private static Stage fallenPair(Stage stage) {
        stage.vmOn(4);
        stage.h(1).adopt(OTHER);
        stage.h(2).adopt(new VmId(new UUID(7, 9)));
        stage.run(6_000);
        stage.powerOff(4);
        stage.must(stage.await(40_000, () -> stage.isGone(4)), "I7", "h4 is not gone");
        stage.run(2_000);
        stage.powerOff(1);
        stage.powerOff(2);
        stage.h(4).powerOn();
        stage.must(stage.await(20_000, () -> stage.leaseLives(4)), "I7", "h4 is not back");
        return stage;
    }

    /** They may have renewed each other when three were counted, so time proves neither: an operator's word does. */
    private static String pair() {
        Stage stage = fallenPair(Stage.of(4, 1, REBOOT));
        stage.run(25_000);
        for (int dead = 1; dead <= 2; dead++) {
            int host = dead;
            for (int agent = 3; agent <= 4; agent++) {
                OperatorAttacks.told(
                        stage,
                        agent,
                        host,
                        stage.record().host(stage.h(host).id).orElseThrow().incarnation(),
                        true);
            }
            stage.must(
                    stage.await(15_000, () -> stage.isProven(host)), "I7", "nobody can say that h" + host + " is dead");
        }
        return stage.verdict();
    }

    /** Two hosts; the other one was gone, and is counted again. */
    private static String epoch() {
        Stage stage = Stage.of(2, 1, REBOOT).vmOn(2);
        stage.h(1).adopt(OTHER);
        stage.run(2_000);
        stage.powerOff(1);
        stage.await(40_000, () -> stage.isGone(1));
        stage.must(stage.isGone(1), "SCRIPT", "h1 is not gone");
        stage.h(2).tmpfsLagNs = 60_000 * SimCell.MILLI;
        stage.h(1).powerOn();
        stage.await(10_000, () -> stage.leaseLives(1));
        stage.run(1_500);
        stage.h(2).agent.stop();
        stage.isolate(2, 1);
        stage.h(2).agent.start();
        stage.run(60_000); // it is alone by the counts that it finds
        return stage.verdict();
    }

    /** Who lives by the network alone still knows that it hears nothing of the dead one. */
    private static String blind() {
        Stage stage = Stage.of(3, 1, STOP_VMS).vmOn(3);
        stage.h(2).adopt(OTHER);
        stage.run(4_000);
        stage.hangStorages(2, 1);
        stage.run(4_000);
        stage.powerOff(3);
        stage.must(stage.await(40_000, () -> stage.isProven(3)), "I7", "h3 is not proven");
        return stage.verdict();
    }

    /** No other shell was to be sent by then; what the last one has seen does not stand for ever. */
    private static String onceAlive() {
        List<CellConfig> plain = Schedule.configs(3, 1, 1, Profile.FAST.deadlines(), STOP_VMS, 3, true);
        FenceLadder.Span short3 = new FenceLadder.Span(Duration.ZERO, Duration.ofSeconds(3));
        Map<HostId, FenceLadder.Methods> methods = plain.get(0).hosts().stream()
                .collect(Collectors.toMap(
                        host -> host, host -> new FenceLadder.Methods(false, short3, FenceLadder.Span.ALWAYS)));
        FenceLadder ladder = new FenceLadder(methods, Duration.ofSeconds(1), Duration.ofSeconds(6));
        Stage stage = new Stage(plain.stream().map(one -> one.climbing(ladder)).toList(), 42).vmOn(3);
        stage.h(3).vms.stuckOnKill = true;
        stage.h(3).watchdogBroken = true; // or it would reset the host before SSH has a verdict
        stage.cell.cutAll(stage.h(3), 1);
        stage.cell.faults.fail(2, 0, 1); // no write of it lands late
        stage.must(
                stage.await(12_000, () -> stage.cell.ssh.sentBy(stage.h(1)) + stage.cell.ssh.sentBy(stage.h(2)) > 0),
                "SCRIPT",
                "no shell is sent");
        stage.run(3_200);
        stage.powerOff(3);
        stage.must(stage.await(30_000, () -> stage.isProven(3)), "I7", "h3 was found alive once, and is never proven");
        return stage.verdict();
    }

    /** Half of the cell is up, and the devices of the others say off. */
    private static String poweredPair() {
        Stage stage = fallenPair(PowerAttacks.stage(4, STOP_VMS));
        stage.run(60_000);
        stage.must(stage.isProven(1) && stage.isProven(2), "I7", "h1 and h2 have no power, and stay claimed for ever");
        return stage.verdict();
    }
}
