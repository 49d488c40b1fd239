package io.quorumfence.bench.peers;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Median and worst of one time over several trials, in seconds. What never happened took infinitely long. */
record Spread(double median, double worst) {
    /** @param trials at least one */
    static Spread of(List<Trial> trials, Function<Trial, @Nullable Double> time) {
        double[] sorted = trials.stream()
                .mapToDouble(trial -> {
                    Double seconds = time.apply(trial);
                    return seconds == null ? Double.POSITIVE_INFINITY : seconds;
                })
                .sorted()
                .toArray();
        int count = sorted.length;
        return new Spread((sorted[(count - 1) / 2] + sorted[count / 2]) / 2, sorted[count - 1]);
    }

    /** One figure if both are the same. */
    String text() {
        return text(median).equals(text(worst)) ? text(median) : text(median) + " / " + text(worst);
    }

    private static String text(double seconds) {
        return Double.isInfinite(seconds) ? "never" : String.format(Locale.ROOT, "%.1f", seconds);
    }
}
