package io.quorumfence.lab.chaos;

import io.quorumfence.lab.watch.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The history and the faults of one round. */
final class RoundLog {
    private final Timeline timeline;
    private final long seed;
    private final List<String> history = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();

    RoundLog(Timeline timeline, long seed) {
        this.timeline = timeline;
        this.seed = seed;
    }

    void note(String host, String text) {
        history.add(String.format(Locale.ROOT, "%7.1f %-2s %s", timeline.seconds(System.nanoTime()), host, text));
        timeline.note("operator", host, text, "");
    }

    void fault(String check, String text) {
        String line = "FAULT " + check + ": " + text;
        faults.add(line);
        history.add(line);
        timeline.note("check", "", "seed " + seed + ": " + line, "");
    }

    int faults() {
        return faults.size();
    }

    String history() {
        return String.join("\n", history);
    }
}
