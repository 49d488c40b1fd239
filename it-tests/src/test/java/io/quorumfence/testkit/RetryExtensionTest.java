package io.quorumfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

class RetryExtensionTest {
    private static final AtomicInteger FAILURES_LEFT = new AtomicInteger();

    static class Sample {
        private int setUps;

        @BeforeEach
        void setUp() {
            setUps++;
        }

        @RetriedTest(reason = "fails on demand")
        void run() {
            assertThat(setUps).isOne();
            assertThat(FAILURES_LEFT.getAndDecrement()).isNotPositive();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 0", "2, 3, 0", "3, 3, 1"})
    void triesWithFreshStateUntilAPassOrTheThirdFailure(int failures, int attempts, int failed) {
        FAILURES_LEFT.set(failures);
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = System.out;
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(DiscoverySelectors.selectClass(Sample.class))
                                    .filters(EngineFilter.includeEngines("junit-jupiter"))
                                    .build(),
                            results);
        } finally {
            System.setOut(out);
        }

        assertThat(results.getSummary().getTestsStartedCount()).isEqualTo(attempts);
        assertThat(results.getSummary().getTotalFailureCount()).isEqualTo(failed);
        assertThat(printed.toString(StandardCharsets.UTF_8).lines())
                .filteredOn(line -> line.startsWith("retried: Sample.run: "))
                .hasSize(attempts - 1);
    }
}
