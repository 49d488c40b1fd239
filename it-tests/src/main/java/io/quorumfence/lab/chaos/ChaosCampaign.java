package io.quorumfence.lab.chaos;

import io.quorumfence.lab.ground.LabException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A random scenario: cycles of overlapping faults, each healed and followed by a checkpoint. The same arguments always
 * give the same text.
 *
 * @param minutes the cycles' expected length; how long a checkpoint waits is up to the cell
 * @param freeze whether the hosts have action freeze, and so must survive total outages
 */
public record ChaosCampaign(long seed, int hosts, int minutes, boolean freeze) implements Campaign {
    static final int MINUTES_MAX = 240;

    public ChaosCampaign {
        requireRange("--hosts", hosts, 2, 9);
        requireRange("--minutes", minutes, 1, MINUTES_MAX);
    }

    public ChaosCampaign(long seed, int hosts, int minutes) {
        this(seed, hosts, minutes, false);
    }

    static void requireRange(String option, long value, int low, int high) {
        if (value < low || value > high) {
            throw new LabException(option + " is from " + low + " to " + high + ", not " + value);
        }
    }

    @Override
    public String command() {
        return "./qf lab chaos --minutes " + minutes + " --seed " + seed + " --hosts " + hosts
                + (freeze ? " --freeze" : "");
    }

    @Override
    public String readme() {
        return "# Random faults from seed " + seed + "\nWritten by `" + command()
                + "`. `./qf lab run` on this folder plays the same steps again.\n";
    }

    @Override
    public String scenario() {
        Cell cell = new Cell(hosts);
        List<Cycle> cycles = cycles(cell);
        StringBuilder text = new StringBuilder("""
                tier: nightly
                hosts: %d
                storages: %d
                profile: normal
                coordinators: 2
                recovery: restart
                vm-disks: %s
                settings:
                  hook: {mode: enforce}
                  selfFence: {action: %s, scope: lost-storage, lostAfter: 10s, hangingDisks: alert}
                  health: {command: [/bin/sh, -c, "test -e /run/check && . /run/check || echo ok"]}
                vms: [%s]
                steps:
                """.formatted(
                        hosts,
                        Cell.STORAGES.size(),
                        freeze ? "rbd" : "file",
                        freeze ? "freeze" : "stop-vms",
                        cell.vms().stream()
                                .map(vm -> "{name: " + vm + ", on: h" + vm.substring(1) + "}")
                                .collect(Collectors.joining(", "))));
        for (int i = 0; i < cycles.size(); i++) {
            cycles.get(i)
                    .lines("cycle-" + (i + 1) + "-of-" + cycles.size())
                    .forEach(line -> text.append("  ").append(line).append('\n'));
        }
        return text.append("expect:\n  invariants: {I1: ok, I4: ok, I5: ok}\n").toString();
    }

    private List<Cycle> cycles(Cell cell) {
        Dice dice = new Dice(seed);
        List<Cycle> cycles = new ArrayList<>();
        int leftSeconds = 60 * minutes;
        do {
            Cycle cycle = freeze && dice.oneIn(2) ? OutageDraw.draw(cell, dice) : new CycleDraw(cell, dice).draw();
            cycles.add(cycle);
            leftSeconds -= cycle.expectedSeconds();
        } while (leftSeconds > cycles.get(cycles.size() - 1).expectedSeconds() / 2);
        return cycles;
    }
}
