package io.quorumfence.sim.script;

import io.quorumfence.model.command.StorageCommand;
import io.quorumfence.sim.script.InstalledCell.With;
import io.quorumfence.sim.world.SimCell;
import io.quorumfence.sim.world.SimOperators;
import java.util.List;
import java.util.function.Consumer;

/** Which hosts a cell with {@code power.switchOn} switches on again. A boot takes half a minute. */
final class SwitchOnAttacks {
    private static final long BOOT_MS = 30_000;

    private SwitchOnAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("switched-off", "h1 is cut off, later h2 loses its feed", 2, SwitchOnAttacks::switchedOff),
                attack("power-cycle", "h1 is off for 2.5 s, and is fenced as it boots", 3, cell -> {
                    cell.stage.powerOff(1);
                    cell.stage.cell.power.unroutable.add(cell.h(1).id); // a BMC that reported off would be the proof
                    cell.run(2_500);
                    cell.stage.cell.power.unroutable.clear();
                    cell.h(1).powerOn();
                    mustReturn(cell);
                }),
                attack("switched-off-late", "the off lands after h1 was heard again", 3, SwitchOnAttacks::late),
                attack("switched-off-twice", "h1 fails again after its boot", 6, SwitchOnAttacks::twice),
                attack("off-by-operator", "an operator switches h1 off", 3, cell -> {
                    cell.stage.powerOff(1);
                    mustStayOff(cell, 0);
                }),
                attack("off-by-operator-later", "the same, 5 s after h1 hung", 3, SwitchOnAttacks::operatorLater),
                attack("off-by-operator-unseen", "the same, and its BMC was away", 3, SwitchOnAttacks::unseen),
                attack("off-confirmed", "an operator confirms h1 dead", 3, SwitchOnAttacks::confirmed),
                attack("off-in-shutdown", "h1 hangs in its shutdown", 3, SwitchOnAttacks::shutdown),
                InstalledCell.attack(
                        "switched-off-for-good",
                        "a cell without the setting",
                        3,
                        cell -> {
                            cutOff(cell);
                            mustStayOff(cell, 0);
                        },
                        With.BMC));
    }

    private static Attack attack(String name, String what, int hosts, Consumer<InstalledCell> script) {
        Consumer<InstalledCell> slowBoots = cell -> cell.stage.cell.bootFloorNs = BOOT_MS * SimCell.MILLI;
        return InstalledCell.attack(name, what, hosts, slowBoots.andThen(script), With.BMC, With.SWITCH_ON);
    }

    private static void cutOff(InstalledCell cell) {
        cell.stage.isolate(1, 1);
        cell.run(20_000);
        cell.stage.isolate(1, -1);
    }

    private static void mustReturn(InstalledCell cell) {
        Stage stage = cell.stage;
        cell.run(20_000);
        stage.must(stage.await(2 * BOOT_MS, () -> stage.leaseLives(1)), "I7", "h1 has not returned");
        stage.must(stage.cell.power.cuts == 1, "SCRIPT", "h1 was switched off " + stage.cell.power.cuts + " times");
        stage.must(stage.cell.power.ons == 1, "POWER", stage.cell.power.ons + " ons were sent");
    }

    private static void mustStayOff(InstalledCell cell, int ons) {
        cell.run(150_000);
        cell.stage.must(cell.stage.isProven(1), "I7", "h1 is not proven");
        cell.stage.must(!cell.h(1).powered && cell.stage.cell.power.ons == ons, "POWER", "h1 was switched on");
    }

    private static void switchedOff(InstalledCell cell) {
        cutOff(cell);
        mustReturn(cell);
        cell.run(10_000);
        cell.stage.cell.power.silent.add(cell.h(2).id);
        cell.stage.powerOff(2);
        cell.mustMove(2, 30_000);
    }

    /** The first claim is abandoned, and the next one finds the host off. h1's agent only hangs, so it stays joined. */
    private static void late(InstalledCell cell) {
        Stage stage = cell.stage;
        stage.cell.power.late = 1;
        stage.isolate(1, 1);
        stage.must(stage.await(15_000, () -> stage.cell.power.sent > 0), "SCRIPT", "no off is sent");
        stage.cell.power.late = 0;
        stage.isolate(1, -1);
        mustReturn(cell);
    }

    /** In a smaller cell, the storm limit would prevent the second off. */
    private static void twice(InstalledCell cell) {
        cutOff(cell);
        mustReturn(cell);
        cell.run(10_000);
        cutOff(cell);
        mustStayOff(cell, 1);
    }

    private static void operatorLater(InstalledCell cell) {
        cell.stage.isolate(1, 1);
        cell.run(5_000);
        cell.stage.powerOff(1);
        mustStayOff(cell, 0);
    }

    /** The claimer sends an off without knowing whether h1 has power. */
    private static void unseen(InstalledCell cell) {
        cell.stage.cell.power.unroutable.add(cell.h(1).id);
        cell.stage.powerOff(1);
        PowerProofAttacks.awaitIntent(cell);
        cell.stage.cell.power.unroutable.clear();
        mustStayOff(cell, 0);
    }

    /** The operator is about to work on the machine. The claimer learns of it after its off. */
    private static void confirmed(InstalledCell cell) {
        Stage stage = cell.stage;
        stage.isolate(1, 1);
        stage.must(stage.await(15_000, () -> !cell.h(1).powered), "SCRIPT", "h1 is not switched off");
        // A heartbeat that lands after the off makes the agents refuse, so the operator tries again.
        for (int tries = 0; tries < 20 && !stage.isProven(1); tries++) {
            new SimOperators(stage.cell).confirmDead(cell.h(1), false, true);
            cell.run(500);
        }
        mustStayOff(cell, 0);
    }

    /** It has latched and said so in a beat, but could not record its own end. */
    private static void shutdown(InstalledCell cell) {
        Stage stage = cell.stage;
        cell.empty(1);
        cell.h(1).agent.pauseBefore(StorageCommand.BallotRound.class::isInstance, 600_000 * SimCell.MILLI);
        cell.h(1).goDown();
        cell.run(1_000);
        stage.isolate(1, 1);
        mustStayOff(cell, 0);
    }
}
