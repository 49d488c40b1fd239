package io.quorumfence.coordinator.access;

import io.github.bucket4j.Bucket;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Keeps any one caller from flooding the REST API, with a burst of ten seconds' worth. Belongs to one event loop. */
public final class RateLimit {
    private static final int KEYS_MAX = 4_096;
    private static final long BURST_S = 10;

    private final int perSecond;
    private final Map<String, Bucket> leastRecentFirst = new LinkedHashMap<>(16, 0.75f, true);

    public RateLimit(int perSecond) {
        this.perSecond = perSecond;
    }

    /** Counts one request; false if the key has exceeded its rate. */
    public boolean admits(String key) {
        Bucket bucket = leastRecentFirst.computeIfAbsent(
                key,
                unused -> Bucket.builder()
                        .withNanosecondPrecision()
                        .addLimit(limit ->
                                limit.capacity(perSecond * BURST_S).refillGreedy(perSecond, Duration.ofSeconds(1)))
                        .build());
        if (leastRecentFirst.size() > KEYS_MAX) {
            leastRecentFirst.remove(leastRecentFirst.keySet().iterator().next());
        }
        return bucket.tryConsume(1);
    }
}
