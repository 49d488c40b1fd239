package io.quorumfence.coordinator.status.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.cell.core.FailoverStatus;
import io.quorumfence.coordinator.protocol.CoordinatorCount;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the coordinators limit the failures that a cell survives. */
class CoordinatorCensusTest {
    @ParameterizedTest
    @CsvSource({
        // u runs on a host, d is down, o runs outside the cell; survived by votes, and in all; too few; alert
        "uuu, 2, 2, false, false",
        "uuu, 9, 2, false, false",
        "uu, 2, 1, true, false",
        "duu, 1, 1, false, false",
        "du, 1, 0, true, true",
        "ddu, 0, 0, false, false",
        "do, 4, 4, false, false",
        "'', 4, 4, false, false"
    })
    void aCellSurvivesOnlyFailuresThatLeaveOne(String states, int votes, int survives, boolean tooFew, boolean alert) {
        CoordinatorCensus census = new CoordinatorCensus(IntStream.range(0, states.length())
                .mapToObj(i -> new CoordinatorCensus.Entry("h" + i, states.charAt(i) != 'o', states.charAt(i) != 'd'))
                .toList());
        FailoverStatus status = new FailoverStatus(votes, votes, null, 0, "", List.of());

        assertThat(census.limit(status).survives()).isEqualTo(survives);
        assertThat(census.limit(status).survivesAtOnce()).isEqualTo(survives);
        assertThat(census.count(status).filter(CoordinatorCount::tooFew).isPresent())
                .isEqualTo(tooFew);
        assertThat(census.alert(status).isPresent()).isEqualTo(alert);
    }
}
