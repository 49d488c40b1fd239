package io.quorumfence.config;

import io.quorumfence.model.DurationParser;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** Durations as an operator writes and reads them: a number and a unit. Pure; any thread. */
public final class DurationText {
    private static final Pattern NUMBER = Pattern.compile("[\\d.]+");

    private DurationText() {}

    /** @throws ConfigException that names the key */
    public static Duration parse(String key, String text) {
        String why = NUMBER.matcher(text).matches() ? "has no unit" : "is not a duration";
        return read(text)
                .orElseThrow(() -> new ConfigException(
                        key + ": '" + text + "' " + why + "; write a number and ms, s, m or h, such as 500ms or 1.5s"));
    }

    /** As {@link DurationParser#read}. */
    public static Optional<Duration> read(String text) {
        return DurationParser.read(text);
    }

    /** The shortest exact text, or milliseconds rounded up. */
    public static String of(Duration duration) {
        long ms = duration.toNanos() / 1_000_000 + (duration.toNanos() % 1_000_000 == 0 ? 0 : 1);
        if (ms == 0 || ms % 1000 != 0) {
            return ms + "ms";
        }
        return ms % 60_000 == 0 ? ms / 60_000 + "m" : ms / 1000 + "s";
    }
}
