package io.quorumfence.lab.scenario;

import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.chaos.CommandRound;
import io.quorumfence.lab.ground.LabException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The step {@code random-commands}: plays rounds with consecutive seeds, and reports all that have found a fault. */
final class RandomCommandsVerb {
    private RandomCommandsVerb() {}

    static Action read(Yaml value, Cast cast) {
        Keys keys = value.keys("random-commands", "seed");
        int first = keys.need("seed").number();
        Duration span = keys.duration("for", Duration.ZERO);
        keys.end();
        if (first < 0 || cast.hosts().size() < 2) {
            throw keys.wrong("random-commands needs a seed of 0 or more, and at least two hosts");
        }
        return (stage, step) -> play(stage.cell(), first, span);
    }

    private static long play(LiveCell cell, long first, Duration span) {
        if (cell.plan().recovery().isEmpty()) {
            throw new LabException("random-commands needs 'recovery: restart'");
        }
        LiveCell.await(
                () -> cell.gate()
                        .coordinator(1)
                        .recovery()
                        .at("/cells/0/current")
                        .asBoolean(),
                Duration.ofSeconds(60),
                "recovery does not get the agents' catalog");
        long beganNs = System.nanoTime();
        List<String> failures = new ArrayList<>();
        for (long seed = first; seed == first || System.nanoTime() - beganNs < span.toNanos(); seed++) {
            String replay = "./qf lab chaos --commands --minutes 0 --seed " + seed + " --hosts "
                    + cell.plan().hostCount()
                    + cell.plan()
                            .release()
                            .map(commit -> " --release " + commit)
                            .orElse("");
            String title = "history of seed " + seed + "\n";
            CommandRound.play(cell, seed).ifPresent(history -> {
                // The history is shown at once, so that an interrupted run does not lose it.
                cell.timeline().note("lab", "", title + history, "");
                failures.add("\nreplay: " + replay);
            });
        }
        if (!failures.isEmpty()) {
            throw new LabException("rounds with faults: " + failures.size() + String.join("", failures));
        }
        return beganNs;
    }
}
