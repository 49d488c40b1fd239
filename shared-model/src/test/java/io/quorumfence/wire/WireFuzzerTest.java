package io.quorumfence.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Jazzer's target without Jazzer: its past findings, and seeded mutations. {@code ./qf fuzz} runs the real thing. */
class WireFuzzerTest {
    private static final int MUTATIONS = 20_000;

    @Test
    void everyParserHasASeed() {
        assertThat(WireFuzzSeeds.all().stream().map(seed -> (char) seed[0]))
                .hasSameElementsAs(WireFuzzer.PARSERS.stream()
                        .map(WireFuzzer.Parser::first)
                        .toList());
    }

    @Test
    void pastFindingsStayFixed() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/fuzz"))) {
            List<Path> findings = files.toList();
            assertThat(findings).isNotEmpty();
            for (Path finding : findings) {
                requirePasses(Files.readAllBytes(finding));
            }
        }
    }

    @Test
    void noMutationOfAValidInputBreaksAParser() {
        List<byte[]> seeds = WireFuzzSeeds.all();
        Random random = new Random(1);
        for (int i = 0; i < MUTATIONS; i++) {
            byte[] input = seeds.get(i % seeds.size());
            for (int left = random.nextInt(4); left > 0; left--) {
                input = mutated(input, random);
            }
            requirePasses(input);
        }
    }

    /** Replaces up to two bytes with up to two others. The first byte stays. */
    private static byte[] mutated(byte[] input, Random random) {
        int from = 1 + random.nextInt(input.length);
        int to = Math.min(input.length, from + random.nextInt(3));
        byte[] others = new byte[random.nextBoolean() ? to - from : random.nextInt(3)];
        random.nextBytes(others);
        return WireFuzzSeeds.joined(
                WireFuzzSeeds.joined(Arrays.copyOf(input, from), others), Arrays.copyOfRange(input, to, input.length));
    }

    private static void requirePasses(byte[] input) {
        assertThatCode(() -> WireFuzzer.fuzzerTestOneInput(input))
                .as(() -> "input " + HexFormat.of().formatHex(input))
                .doesNotThrowAnyException();
    }
}
