package io.quorumfence.sim.script;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.DeadlineRules;
import io.quorumfence.config.Profile;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.sim.script.InstalledCell.With;
import java.util.List;
import java.util.function.Consumer;

/** The minute that graceful-reboot gives the guests. Nothing may cut it short, and nothing may start beside them. */
final class GracefulAttacks {
    private GracefulAttacks() {}

    static List<Attack> all() {
        return List.of(
                attack("graceful-minute", "h1 is cut off, and its BMC answers", cell -> minute(cell, () -> {})),
                attack("graceful-storage-returns", "h1 can read its mail during its shutdown", cell -> {
                    minute(cell, () -> cell.stage.hangStorages(1, -1));
                }),
                attack("graceful-network-returns", "SSH reaches h1 during its shutdown", cell -> {
                    minute(cell, () -> cell.stage.cell.cutAll(cell.h(1), -1));
                }),
                attack("graceful-drain", "a coordinator polls h1, and orders nothing", GracefulAttacks::drain),
                attack("graceful-power-loss", "a BMC's off waits for no shutdown", cell -> {
                    cell.stage.powerOff(1);
                    cell.mustMove(1, 4_500);
                }),
                new Attack("graceful-lowered", "the watchdog's timeout is lowered", GracefulAttacks::lowered));
    }

    private static Attack attack(String name, String what, Consumer<InstalledCell> script) {
        return InstalledCell.attack(name, what, 3, script, With.BMC, With.GRACEFUL);
    }

    private static void cutOff(Stage stage) {
        stage.isolate(1, 1);
        stage.must(stage.await(11_000, () -> !stage.leaseLives(1)), "I3", "h1 keeps its lease");
    }

    private static void minute(InstalledCell cell, Runnable meanwhile) {
        cutOff(cell.stage);
        long endNs = cell.stage.cell.time.nowNs() + DeadlineRules.GUESTS_SHUTDOWN.toNanos();
        cell.run(5_000);
        meanwhile.run();
        cell.mustKeepVms((endNs - cell.stage.cell.time.nowNs()) / 1_000_000 - 500, 1);
        cell.run(6_000);
        // A beat that lands after the reset is a sign of life, so the peers wait for a lease and a shutdown again.
        cell.mustMove(1, cell.stage.cell.lateBeatNs > 0 ? 90_000 : 9_000);
    }

    private static void drain(InstalledCell cell) {
        cutOff(cell.stage);
        cell.stage.cell.cutAll(cell.h(1), -1);
        cell.run(8_000);
        cell.recovery.coordinator.kill();
        cell.recovery.recovery.shutDown(cell.h(1), false, Long.MAX_VALUE / 4);
        boolean goesOn = cell.stage.await(2_000, cell.recovery.recovery.draining::isEmpty);
        cell.stage.must(goesOn, "T_act", "the shutdown waits for migrations that cannot begin");
    }

    private static String lowered() {
        List<CellConfig> configs = DefaultCell.configs(3, Profile.NORMAL, SelfFenceAction.STOP_VMS, false).stream()
                .map(InstalledCell::graceful)
                .toList();
        Stage stage = Stage.lowering(configs, 42, 1).vmOn(1);
        stage.cell.effects.deedsHang = true;
        cutOff(stage);
        stage.run(59_500);
        stage.must(stage.vmRunsOn(1), "T_act", "h1 was reset before its guests had their minute");
        stage.run(1_000);
        stage.must(stage.cell.resets > 0, "I3", "a shutdown that hangs is not ended");
        stage.must(
                stage.await(5_000, () -> !stage.vmRunsOn(1) && stage.isProven(1)),
                "I7",
                "75 s after the cut, h1 still runs its VM or is not proven");
        return stage.verdict();
    }
}
