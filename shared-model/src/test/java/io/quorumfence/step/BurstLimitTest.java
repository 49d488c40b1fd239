package io.quorumfence.step;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BurstLimitTest {
    private static final long MILLI = 1_000_000;

    private long nowNs = -5_000 * MILLI;
    private final BurstLimit limit = new BurstLimit(Duration.ofMillis(300), nowNs);

    @Test
    void letsABurstPassAndThenKeepsThePauses() {
        assertThat(waits(6)).containsExactly(0L, 0L, 0L, 100L, 100L, 100L);
    }

    @Test
    void aLongQuietTimePaysForOneBurstOnly() {
        waits(6);
        nowNs += 60_000 * MILLI;

        assertThat(waits(5)).containsExactly(0L, 0L, 0L, 100L, 100L);
    }

    @Test
    void workThatDoesNotWaitRunsUpNoDebt() {
        for (int i = 0; i < 50; i++) {
            limit.owe(100 * MILLI, nowNs);
        }

        assertThat(limit.waitMs(nowNs)).isEqualTo(100);
    }

    private List<Long> waits(int count) {
        List<Long> waits = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            limit.owe(100 * MILLI, nowNs);
            waits.add(limit.waitMs(nowNs));
            nowNs += limit.waitMs(nowNs) * MILLI;
        }
        return waits;
    }
}
