package io.quorumfence.coordinator.config;

import io.quorumfence.config.DurationText;
import java.time.Duration;
import java.util.Optional;

/** Spans of time in requests and options, written as in configuration files. Any thread. */
public final class Spans {
    private Spans() {}

    /** The span, or nothing if the text is not one. */
    public static Optional<Duration> parse(String text) {
        return DurationText.read(text);
    }

    /** The span in the largest unit that fits. */
    public static String show(Duration span) {
        return DurationText.of(span);
    }
}
