package io.quorumfence.lab.ground;

import io.quorumfence.config.DurationText;
import java.time.Duration;
import java.util.Locale;

/** Durations as people write them: {@code 300ms}, {@code 3s}, {@code 1.5s}, {@code 2m}. A bare number is refused. */
public final class Durations {
    private Durations() {}

    public static Duration parse(String text) {
        return DurationText.read(text)
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is no duration (300ms, 3s, 1.5s, 2m)"));
    }

    /** {@code 850ms} below a second, else seconds with one digit. */
    public static String show(Duration duration) {
        long millis = duration.toMillis();
        return millis < 1000 ? millis + "ms" : String.format(Locale.ROOT, "%.1fs", millis / 1000.0);
    }
}
