package io.quorumfence.lab.cell;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LiveCellTest {
    @ParameterizedTest
    @ValueSource(strings = {"stop-vms", "freeze"})
    void aHostThatFencesItselfDoesNotCountTowardsTheDefaultStormLimit(String action) {
        Map<String, Object> settings =
                Map.of("selfFence", Map.of("action", action, "scope", "lost-storage", "lostAfter", "10s"));

        assertThat(LiveCell.stormFree(settings, List.of())).contains("time");
    }

    @Test
    void everyProofCountsIfOneHostDoesNotFenceItself() {
        assertThat(LiveCell.stormFree(Map.of(), List.of(Map.of("selfFence", Map.of("action", "log-only")))))
                .isEmpty();
    }

    @Test
    void everyProofCountsTowardsAConfiguredLimit() {
        assertThat(LiveCell.stormFree(Map.of("storm", Map.of("limit", 1)), List.of()))
                .isEmpty();
    }
}
