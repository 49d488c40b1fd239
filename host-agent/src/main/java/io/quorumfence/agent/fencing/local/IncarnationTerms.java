package io.quorumfence.agent.fencing.local;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Deadlines;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.WatchdogKind;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The deadlines, action and watchdog that this incarnation has published, kept on tmpfs over a restart of the agent.
 * Peers time their proofs by them, so an armed host keeps them, and a changed configuration waits until it has disarmed
 * (rule 4).
 */
record IncarnationTerms(Deadlines deadlines, SelfFenceAction action, WatchdogKind watchdog) {
    private static final int WORDS = 8;

    static IncarnationTerms of(CellConfig config) {
        return new IncarnationTerms(config.deadlines(), config.action(), config.watchdog());
    }

    String text() {
        List<Duration> all = List.of(
                deadlines.beat(),
                deadlines.suspect(),
                deadlines.self(),
                deadlines.act(),
                deadlines.watchdog(),
                deadlines.margin());
        StringBuilder text = new StringBuilder();
        all.forEach(one -> text.append(one.toNanos()).append(' '));
        return text.append(action).append(' ').append(watchdog).append('\n').toString();
    }

    /**
     * @throws IllegalArgumentException when it is not exactly as it was written
     */
    static IncarnationTerms read(String text) {
        String[] words = text.strip().split(" ");
        if (words.length != WORDS) {
            throw new IllegalArgumentException("not the terms of an incarnation");
        }
        Duration[] all = new Duration[WORDS - 2];
        for (int i = 0; i < all.length; i++) {
            all[i] = Duration.ofNanos(Long.parseLong(words[i]));
        }
        return new IncarnationTerms(
                new Deadlines(all[0], all[1], all[2], all[3], all[4], all[5]),
                SelfFenceAction.valueOf(words[WORDS - 2]),
                WatchdogKind.valueOf(words[WORDS - 1]));
    }

    /** The configuration under these terms. The keeper enforces no margin, so a shorter one applies at once. */
    CellConfig in(CellConfig config) {
        Deadlines d = deadlines;
        Duration margin = Collections.min(List.of(d.margin(), config.deadlines().margin()));
        return config.under(
                new Deadlines(d.beat(), d.suspect(), d.self(), d.act(), d.watchdog(), margin), action, watchdog);
    }
}
