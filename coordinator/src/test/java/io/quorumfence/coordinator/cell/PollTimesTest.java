package io.quorumfence.coordinator.cell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PollTimesTest {
    private final PollTimes times = new PollTimes();

    @Test
    void aDelayedPollDoesNotRaiseTheEstimate() {
        times.add(3);
        times.add(40);
        assertThat(times.workMs()).isEqualTo(3);
    }

    @Test
    void anAgentThatStaysSlowRaisesIt() {
        times.add(3);
        for (int i = 0; i < PollTimes.KEPT; i++) {
            times.add(40 + i);
        }
        assertThat(times.workMs()).isEqualTo(40);
    }
}
