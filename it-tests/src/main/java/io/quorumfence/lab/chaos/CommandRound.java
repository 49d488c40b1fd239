package io.quorumfence.lab.chaos;

import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.LabException;
import java.util.List;
import java.util.Optional;

/**
 * One round of random libvirt commands, with a drain and a power loss among them. It makes its own VMs and removes
 * them again, so its seed alone replays it. Blocks the calling thread.
 */
public final class CommandRound {
    private static final int COMMANDS = 80;

    private CommandRound() {}

    /** The round's history if it has found a fault. */
    public static Optional<String> play(LiveCell cell, long seed) {
        RoundNames names = new RoundNames(seed);
        RoundLog log = new RoundLog(cell.timeline(), seed);
        Owners owners = new Owners(cell, names, log);
        Dice dice = new Dice(seed);
        HostOutages outages = new HostOutages(cell, owners, log, dice);
        int drainAt = dice.between(COMMANDS / 4, COMMANDS - 10);
        int powerLossAt = dice.between(COMMANDS / 4, COMMANDS - 10);
        try {
            cell.lab()
                    .shell(
                            "h1",
                            "hash virt-install virt-clone virtnbdbackup; mkdir " + names.directory() + "; cd "
                                    + names.directory()
                                    + "; qemu-img create -q -f qcow2 template.qcow2 4M; truncate -s 1M shared.raw",
                            false)
                    .check("cannot prepare the round");
            for (int n = 1; n <= COMMANDS; n++) {
                owners.runAny();
                if (n == drainAt) {
                    outages.drain();
                }
                if (n == powerLossAt) {
                    outages.powerLoss();
                }
            }
            outages.settle();
        } catch (LabException e) {
            log.fault("round-ended", String.valueOf(e.getMessage()));
        }
        cell.timeline()
                .note(
                        "check",
                        "",
                        "seed " + seed + ": " + log.faults() + " faults",
                        "commands " + owners.outcomes() + ", " + outages.promises() + " planned moves");
        removeVms(cell.lab(), owners.inventory());
        return log.faults() == 0 ? Optional.empty() : Optional.of(log.history());
    }

    private static void removeVms(Lab lab, Inventory left) {
        left.running().forEach(vm -> lab.virsh(vm.host(), vm.name(), List.of("destroy", vm.uuid())));
        left.stored()
                .forEach(vm -> lab.virsh(
                        vm.host(),
                        vm.name(),
                        List.of(
                                "undefine",
                                vm.uuid(),
                                "--managed-save",
                                "--snapshots-metadata",
                                "--checkpoints-metadata")));
    }
}
