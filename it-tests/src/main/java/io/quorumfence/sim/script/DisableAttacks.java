package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.InstalledCell.With.BMC;
import static io.quorumfence.sim.script.InstalledCell.attack;
import static io.quorumfence.sim.script.RecoveryStage.VM;

import io.quorumfence.agent.fencing.core.AgentState;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.model.CellSwitch;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.recovery.VmIntent;
import io.quorumfence.sim.world.IntentWatch;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimHost;
import io.quorumfence.sim.world.SimLinks;
import io.quorumfence.sim.world.SimPlanner;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** {@code qf cell disable} and {@code qf cell enable} (rule 32). */
final class DisableAttacks {
    private static final CellSwitch OFF = new CellSwitch(1, true, "an operator");
    private static final CellSwitch ON = new CellSwitch(2, false, "an operator");

    /** What the command promises, less the time for its own start. */
    private static final long LIMIT_MS = 10_000;

    private DisableAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("disable-outage", "all networks and storages fail afterwards", 3, DisableAttacks::outage),
                attack("disable-stall", "a host stalls for longer than its watchdog waits", 3, DisableAttacks::stall),
                attack("disable-amid-failover", "at each second after a power loss", 3, DisableAttacks::amidFailover),
                attack("disable-last-of-two", "the peer is dead and not proven", 2, DisableAttacks::lastOfTwo),
                attack("disable-before-power-off", "the suspect lives", 3, DisableAttacks::beforePowerOff, BMC),
                attack("disable-too-late", "a host is cut off", 3, DisableAttacks::tooLate),
                attack("disable-without-storages", "the watchdogs stay", 3, DisableAttacks::withoutStorages),
                attack("disable-outlasts-reboot", "an old order follows", 3, DisableAttacks::outlastsReboot),
                attack("disable-and-confirm", "an operator starts a dead host's VM", 3, DisableAttacks::confirmed),
                attack("disable-and-confirm-of-two", "the same on the last host", 2, DisableAttacks::confirmed),
                attack("disable-and-start-stopped", "its last host has died", 3, DisableAttacks::stoppedOnDeadHost),
                attack("disable-and-confirm-living", "the host is seen", 3, DisableAttacks::confirmedAlive),
                attack("disable-missed-by-claimer", "its peers refuse it", 3, DisableAttacks::missedByClaimer),
                attack("disable-amid-drain", "a migration is under way", 3, DisableAttacks::amidDrain));
    }

    private static void tell(InstalledCell cell, CellSwitch order, int... hosts) {
        for (int number : hosts) {
            cell.h(number).handled = true;
            cell.h(number).agent.offer(new LocalObservation.SwitchHeard(order));
        }
    }

    private static CellSwitch.Answer answer(SimHost host) {
        AgentState state = Objects.requireNonNull(host.agent.state());
        return CoreView.of(state).cellSwitch().answer(false);
    }

    private static void disable(InstalledCell cell, int... hosts) {
        tell(cell, OFF, hosts);
        boolean isDone = cell.stage.await(
                LIMIT_MS,
                () -> IntStream.of(hosts)
                        .allMatch(host -> answer(cell.h(host)).equals(new CellSwitch.Answer(OFF, ""))));
        for (int host : hosts) {
            must(cell, isDone && !cell.h(host).keeper.isBounded(), "h" + host + " says " + answer(cell.h(host)));
        }
    }

    private static void must(InstalledCell cell, boolean holds, String otherwise) {
        cell.stage.must(holds, "DISABLE", otherwise);
    }

    private static void outage(InstalledCell cell) {
        disable(cell, 1, 2, 3);
        cell.isolateAll(1);
        cell.mustKeepVms(90_000, 1, 2, 3);
        cell.isolateAll(-1);
        cell.run(10_000);
        tell(cell, ON, 1, 2, 3);
        cell.mustKeepVms(10_000, 1, 2, 3);
        cell.stage.powerOff(1);
        cell.mustMove(1, 30_000);
    }

    private static void stall(InstalledCell cell) {
        disable(cell, 1, 2, 3);
        cell.run(2_000);
        int boots = cell.h(1).boots;
        cell.h(1).freeze(7_000 * SimCell.MILLI, false);
        cell.mustKeepVms(20_000, 1, 2, 3);
        must(cell, cell.h(1).boots == boots, "h1 is reset");
        tell(cell, ON, 1, 2, 3);
        cell.mustKeepVms(10_000, 1, 2, 3);
        cell.stage.cell.bootFloorNs = 60_000 * SimCell.MILLI; // or the VM may start on h1 again
        cell.h(1).freeze(60_000 * SimCell.MILLI, false);
        cell.mustMove(1, 30_000);
    }

    /** The proof comes at 24 s. The last round has it already, and no coordinator that would start the VM. */
    private static void amidFailover(InstalledCell first) {
        for (int seconds : new int[] {1, 4, 11, 20, 30}) {
            InstalledCell cell = new InstalledCell(3);
            cell.recovery.coordinator.kill();
            cell.stage.powerOff(1);
            cell.run(seconds * 1_000L);
            disable(cell, 2, 3);
            cell.recovery.recovery.startCoordinator();
            cell.mustKeepVms(40_000, 2, 3);
            must(cell, cell.stage.isProven(1) == seconds > 24, "the fencing of h1 has gone on after " + seconds + " s");
            cell.recovery.mustShow("blocked cell-disabled");
            tell(cell, ON, 2, 3);
            cell.mustMove(1, 40_000);
            String verdict = cell.stage.verdict();
            must(first, verdict.isEmpty(), verdict);
        }
    }

    private static void lastOfTwo(InstalledCell cell) {
        cell.stage.powerOff(1);
        cell.run(5_000);
        disable(cell, 2);
        cell.stage.isolate(2, 1);
        cell.mustKeepVms(300_000, 2);
    }

    /** Only h2 and h3 hear the order. The suspect is not armed, so only a power-off could end its VM. */
    private static void beforePowerOff(InstalledCell cell) {
        ReactionAttacks.switched(cell.stage, 1, false);
        cell.run(5_000);
        cell.stage.isolate(1, 1);
        cell.run(7_000);
        disable(cell, 2, 3);
        cell.mustKeepVms(60_000, 1, 2, 3);
        cell.stage.isolate(1, -1);
        must(cell, cell.stage.await(10_000, () -> cell.stage.leaseLives(1)), "h1 gets no lease again");
    }

    /** Its peers were not told, and count on its watchdog. */
    private static void tooLate(InstalledCell cell) {
        cell.stage.isolate(1, 1);
        cell.run(1_000);
        tell(cell, OFF, 1);
        cell.run(2_000);
        must(cell, answer(cell.h(1)).waitsFor().contains("still armed"), "h1 says " + answer(cell.h(1)));
        cell.mustMove(1, 30_000);
    }

    private static void withoutStorages(InstalledCell cell) {
        IntStream.of(1, 2, 3).forEach(host -> cell.stage.hangStorages(host, 1));
        cell.run(2_000);
        tell(cell, OFF, 1, 2, 3);
        cell.mustKeepVms(60_000, 1, 2, 3);
        must(cell, answer(cell.h(1)).waitsFor().contains("storages"), "h1 says " + answer(cell.h(1)));
        IntStream.of(1, 2, 3).forEach(host -> cell.stage.hangStorages(host, -1));
        disable(cell, 1, 2, 3);
    }

    private static void outlastsReboot(InstalledCell cell) {
        disable(cell, 1, 2, 3);
        cell.stage.powerOff(1);
        cell.h(1).powerOn();
        cell.mustKeepVms(40_000, 2, 3);
        must(cell, answer(cell.h(1)).order().equals(OFF) && !cell.recovery.runs(VM), "h1 has forgotten the order");
        cell.recovery.owners.startStored(cell.h(1));
        cell.recovery.within(10_000, () -> cell.recovery.runs(VM), "virsh does not start the VM");
        must(cell, !cell.h(1).keeper.isBounded(), "h1 has armed its watchdog again");
        tell(cell, ON, 1);
        tell(cell, OFF, 1);
        cell.run(5_000);
        must(cell, cell.h(1).keeper.isBounded(), "an old order has disabled h1 again");
    }

    private static IntentWatch.Command start(InstalledCell cell, SimPlanner coordinator) {
        IntentWatch.Command start = cell.recovery.recovery.intents.ask(
                coordinator, VM, new VmIntent.Wish(VmIntent.Goal.START, null, null, false));
        cell.run(15_000);
        return start;
    }

    /** The VM stays down until the operator has both confirmed the death and started it. */
    private static void confirmed(InstalledCell cell) {
        int[] all = IntStream.rangeClosed(1, cell.stage.cell.hosts().size()).toArray();
        int[] peers = IntStream.of(all).skip(1).toArray();
        SimPlanner coordinator = cell.recovery.recovery.intents.add(cell.recovery.coordinator);
        disable(cell, all);
        cell.stage.powerOff(1);
        cell.mustKeepVms(40_000, peers);
        VmIntent.Result early = start(cell, coordinator).result();
        must(cell, early.stage() == VmIntent.Stage.FAILED && early.detail().contains("confirm-dead h1"), "" + early);
        must(cell, !cell.stage.isProven(1), "h1 is fenced without a confirmation");
        Incarnation dead = OperatorAttacks.incarnation(cell.stage, 1);
        for (int peer : peers) {
            must(cell, OperatorAttacks.told(cell.stage, peer, 1, dead, false), "h" + peer + " refuses the operator");
        }
        must(cell, cell.stage.await(20_000, () -> cell.stage.isProven(1)), "the confirmation proves nothing");
        cell.mustKeepVms(30_000, peers);
        cell.recovery.mustShow("blocked cell-disabled");
        IntentWatch.Command start = start(cell, coordinator);
        must(cell, start.result().host() != null && cell.recovery.runs(VM), "the start ends as " + start);
        cell.h(1).powerOn();
        cell.mustKeepVms(40_000, peers);
        must(cell, !cell.h(1).vms.isActive(VM), "h1 has started the VM too");
    }

    /** The start says what is missing, and does not wait for a proof that never comes. */
    private static void stoppedOnDeadHost(InstalledCell cell) {
        SimPlanner coordinator = cell.recovery.recovery.intents.add(cell.recovery.coordinator);
        cell.empty(1);
        disable(cell, 1, 2, 3);
        cell.stage.powerOff(1);
        cell.run(20_000);
        IntentWatch.Command start = start(cell, coordinator);
        cell.run(10_000);
        must(cell, start.result().detail().contains("confirm-dead h1"), "the start ends as " + start.result());
    }

    /** h1 has lost only its storages, so its datagrams contradict the operator. */
    private static void confirmedAlive(InstalledCell cell) {
        disable(cell, 1, 2, 3);
        cell.stage.hangStorages(1, 1);
        cell.run(20_000);
        Incarnation living = OperatorAttacks.incarnation(cell.stage, 1);
        must(cell, !OperatorAttacks.told(cell.stage, 2, 1, living, false), "h2 takes the confirmation");
        cell.mustKeepVms(60_000, 1, 2, 3);
    }

    /** h1 has died armed, and h2 has not heard the order. It gets no promise from h3. */
    private static void missedByClaimer(InstalledCell cell) {
        cell.stage.powerOff(1);
        tell(cell, OFF, 3);
        cell.run(60_000);
        must(cell, !cell.stage.isProven(1), "a disabled host has helped to fence h1");
    }

    /** Only the source hears the order, and the coordinator that has ordered the migration is gone. */
    private static void amidDrain(InstalledCell cell) {
        cell.recovery.recovery.links.speedMbit = 1_000;
        cell.recovery.recovery.links.memory.put(VM, SimLinks.Memory.idle(8_192));
        cell.recovery.recovery.drain(cell.h(1));
        cell.recovery.within(10_000, () -> cell.recovery.recovery.migrations > 0, "no migration begins");
        cell.run(3_000);
        cell.recovery.coordinator.kill();
        disable(cell, 1);
        cell.run(5_000);
        must(
                cell,
                cell.stage.cell.hosts().stream()
                                .filter(host -> host.vms.isActive(VM))
                                .count()
                        == 1,
                "the migration goes on");
        cell.recovery.recovery.startCoordinator();
        cell.mustKeepVms(120_000, 1);
        must(cell, cell.recovery.recovery.migrations == 1, "another migration has begun");
    }
}
