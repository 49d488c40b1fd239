package io.quorumfence.lab.chaos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Timed steps that leave no fault behind, and the checkpoint after them.
 *
 * @param summary one line on what the cycle disturbs
 * @param lost hosts whose faults may cost them their VMs
 */
record Cycle(String summary, List<String> lost, List<Timed> steps) {
    /** A rough figure for the time that the steps themselves and the checkpoint take. */
    private static final int OVERHEAD_SECONDS = 14;

    Cycle {
        lost = List.copyOf(lost);
        steps = steps.stream().sorted(Comparator.comparingInt(Timed::second)).toList();
    }

    /**
     * Steps that follow each other with nothing between them.
     *
     * @param second of the cycle, counting only its waits
     * @param lines each is a step's keys in YAML's flow style, without the braces
     */
    record Timed(int second, List<String> lines) {}

    int expectedSeconds() {
        return steps.get(steps.size() - 1).second() + OVERHEAD_SECONDS;
    }

    /** The entries of a scenario's {@code steps}. */
    List<String> lines(String name) {
        List<String> lines = new ArrayList<>(List.of("# " + name + ": " + summary));
        int now = 0;
        for (Timed step : steps) {
            if (step.second() > now) {
                lines.add("- {wait: " + (step.second() - now) + "s}");
                now = step.second();
            }
            step.lines().forEach(line -> lines.add("- {" + line + "}"));
        }
        lines.add("- {checkpoint: {lost: " + lost + "}, as: " + name + "}");
        return lines;
    }
}
