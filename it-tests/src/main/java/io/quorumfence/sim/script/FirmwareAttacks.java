package io.quorumfence.sim.script;

import static io.quorumfence.sim.script.InventoryAttacks.mustEnd;
import static io.quorumfence.sim.script.InventoryAttacks.start;
import static io.quorumfence.sim.script.InventoryAttacks.stop;
import static io.quorumfence.sim.script.RecoveryStage.START_MS;
import static io.quorumfence.sim.script.RecoveryStage.VM;
import static io.quorumfence.sim.script.RecoveryStage.attack;

import io.quorumfence.sim.world.SimBackup.OwnFiles;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A VM starts with its latest UEFI variables. They are numbered, and the backup has the first. */
final class FirmwareAttacks {
    private static final long BOOT_MS = 20_000;

    private FirmwareAttacks() {}

    static List<Attack> all() {
        return Stream.concat(
                        Stream.of(OwnFiles.values()).flatMap(FirmwareAttacks::restores),
                        Stream.of(
                                attack(
                                        "variables-of-last-moment",
                                        "only the VM's own host has them",
                                        FirmwareAttacks::lastMoment),
                                attack("variables-put-back", "while the agent runs", FirmwareAttacks::putBack),
                                attack("variables-edited", "an owner enrols a key", FirmwareAttacks::edited),
                                attack(
                                        "variables-replaced-while-off",
                                        "by a state that no agent has seen",
                                        FirmwareAttacks::unseen)))
                .toList();
    }

    private static Stream<Attack> restores(OwnFiles own) {
        String files = "-files-" + own.name().toLowerCase(Locale.ROOT).replace('_', '-');
        return Stream.of(
                attack("variables-restored-stopped" + files, "the VM starts elsewhere", cell -> {
                    writeTwice(cell);
                    stop(cell);
                    restore(cell, own);
                    mustEnd(cell, start(cell, VM, 2), "");
                    mustHave(cell, 2);
                }),
                attack("variables-restored-down" + files, "the VM restarts on that host", cell -> {
                    writeTwice(cell);
                    cell.coordinator.kill();
                    restore(cell, own);
                    cell.owners.startStored(cell.h(1));
                    mustHave(cell, 2);
                }));
    }

    private static void writeTwice(RecoveryStage cell) {
        cell.domains(1).setVariables(VM, 1);
        cell.run(2 * START_MS);
        cell.recovery.backUp(cell.h(1));
        cell.domains(1).setVariables(VM, 2);
        cell.run(2 * START_MS);
    }

    private static void restore(RecoveryStage cell, OwnFiles own) {
        cell.loseFirstHost();
        cell.recovery.lastBackup(cell.h(1)).orElseThrow().restore(own);
        cell.h(1).powerOn();
        cell.run(BOOT_MS);
    }

    private static void mustHave(RecoveryStage cell, int state) {
        cell.within(BOOT_MS, () -> cell.runs(VM), "the VM does not run");
        Optional<Integer> found = cell.recovery.domains(cell.home()).variables(VM);
        cell.stage.must(found.equals(Optional.of(state)), "DEFINITION", "the VM runs with the variables " + found);
    }

    private static void lastMoment(RecoveryStage cell) {
        writeTwice(cell);
        cell.coordinator.kill();
        cell.domains(1).setVariables(VM, 3);
        cell.loseFirstHost();
        cell.h(1).powerOn();
        cell.run(BOOT_MS);
        cell.owners.startStored(cell.h(1));
        mustHave(cell, 3);
    }

    private static void putBack(RecoveryStage cell) {
        writeTwice(cell);
        stop(cell);
        cell.domains(1).setVariables(VM, 1);
        cell.owners.startStored(cell.h(1));
        mustHave(cell, 2);
    }

    private static void edited(RecoveryStage cell) {
        writeTwice(cell);
        stop(cell);
        cell.domains(1).setVariables(VM, 3);
        cell.run(2 * START_MS);
        mustEnd(cell, start(cell, VM, 2), "");
        mustHave(cell, 3);
    }

    private static void unseen(RecoveryStage cell) {
        writeTwice(cell);
        stop(cell);
        cell.loseFirstHost();
        cell.domains(1).setVariables(VM, 0);
        cell.h(1).powerOn();
        cell.run(BOOT_MS);
        mustEnd(cell, start(cell, VM, 1), "");
        mustHave(cell, 2);
    }
}
