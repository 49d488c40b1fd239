package io.quorumfence.lab.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.watch.Usage;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MeasuresTest {
    @Test
    void showsEachProgramAtItsFirstMiddleAndLastCheckpoint() {
        List<Usage> samples = LongStream.rangeClosed(1, 5)
                .mapToObj(
                        n -> List.of(new Usage("agent h1", n, 1024, 1, 1, 1), new Usage("agent h2", 7, 2048, n, 3, 4)))
                .flatMap(List::stream)
                .toList();

        assertThat(new Measures(List.of(), samples).usageTable())
                .endsWith(
                        List.of("agent h1", "1, 1, 1", "1, 1, 1", "1, 1, 1", "1, 1, 1", "yes"),
                        List.of("agent h2", "2, 2, 2", "1, 3, 5", "3, 3, 3", "4, 4, 4", "no"));
    }
}
