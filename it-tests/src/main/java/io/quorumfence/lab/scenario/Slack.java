package io.quorumfence.lab.scenario;

import io.quorumfence.lab.ground.Durations;
import java.time.Duration;

/**
 * Extra time on a scenario's limits of speed, from the environment variable {@code QF_LAB_SLACK}. Those limits are
 * figures for a quiet machine. Safety invariants get no slack.
 */
final class Slack {
    private Slack() {}

    /** The limit in a mapping's key {@code seconds}, with the slack. */
    static Duration limitOf(Keys keys) {
        return addTo(Duration.ofMillis(Math.round(1000 * keys.need("seconds").decimal())));
    }

    static Duration addTo(Duration limit) {
        String text = System.getenv("QF_LAB_SLACK");
        try {
            return text == null || text.isBlank() ? limit : limit.plus(Durations.parse(text));
        } catch (IllegalArgumentException e) {
            throw new ScenarioException("QF_LAB_SLACK: " + e.getMessage());
        }
    }
}
