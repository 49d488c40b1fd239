package io.quorumfence.agent.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecoverySurveyTest {

    @Test
    void asksForEachPoolAndItsVolumesApartFromOtherPools() {
        assertThat(Stream.of("pool a", "volume a/x/y", "volume b/x", "filter f").map(RecoverySurvey::kind))
                .containsExactly("pool a", "pool a", "pool b", "filter ");
    }
}
