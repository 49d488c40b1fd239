package io.quorumfence.model;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The one parser of durations, for configuration files, requests and policies. Pure; any thread. */
public final class DurationParser {
    private static final Pattern PART =
            Pattern.compile("\\G\\h*(\\d{1,9}(?:\\.\\d{1,9})?|\\.\\d{1,9})\\h*([a-z]+)\\h*");
    private static final BigDecimal MAX_MS = BigDecimal.valueOf(Long.MAX_VALUE / 1_000_000);

    private DurationParser() {}

    /** Reads {@code 1.5s}, {@code 20 s}, {@code 10min} or {@code 1m30s}, to the nearest millisecond. */
    public static Optional<Duration> read(String text) {
        Matcher part = PART.matcher(text.toLowerCase(Locale.ROOT));
        BigDecimal ms = BigDecimal.ZERO;
        long previousMs = Long.MAX_VALUE;
        while (part.find()) {
            long unitMs = unitMs(part.group(2));
            ms = ms.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitMs)));
            if (unitMs == 0 || unitMs >= previousMs || ms.compareTo(MAX_MS) > 0) {
                break;
            }
            if (part.end() == text.length()) {
                return Optional.of(
                        Duration.ofMillis(ms.setScale(0, RoundingMode.HALF_UP).longValue()));
            }
            previousMs = unitMs;
        }
        return Optional.empty();
    }

    private static long unitMs(String unit) {
        return switch (unit) {
            case "ms", "msec", "millisecond", "milliseconds" -> 1;
            case "s", "sec", "secs", "second", "seconds" -> 1_000;
            case "m", "min", "mins", "minute", "minutes" -> 60_000;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
            case "d", "day", "days" -> 86_400_000;
            default -> 0;
        };
    }
}
