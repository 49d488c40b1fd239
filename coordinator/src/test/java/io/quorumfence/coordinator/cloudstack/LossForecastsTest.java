package io.quorumfence.coordinator.cloudstack;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LossForecastsTest {
    private static final String ERROR = "an error that nobody foresaw";

    private boolean isDown;
    private int requests;
    private long nowNs;

    private final ManagementLink emptyCloud = new ManagementLink() {
        @Override
        public Future<JsonObject> send(String command, Map<String, String> query) {
            requests++;
            return isDown
                    ? Future.failedFuture(ERROR)
                    : Future.succeededFuture(
                            JsonObject.of(command.toLowerCase(Locale.ROOT) + "response", JsonObject.of()));
        }

        @Override
        public Future<?> pause(long ms) {
            return Future.succeededFuture();
        }
    };
    private final LossForecasts forecasts =
            new LossForecasts(new ManagementApi(emptyCloud), Set::of, (host, name) -> false);

    @Test
    void aReadingThatKeepsFailingIsReportedUntilOneSucceeds() {
        isDown = true;
        assertThat(after(42).orElseThrow())
                .startsWith("cannot read CloudStack's capacity: ")
                .contains(ERROR);
        isDown = false;
        assertThat(after(15)).isEmpty();
    }

    @Test
    void aSingleFailureIsNotReported() {
        isDown = true;
        after(1);
        isDown = false;
        for (int second = 0; second < 120; second++) {
            assertThat(after(1)).isEmpty();
        }
    }

    @Test
    void aReadingThatSucceedsIsRepeatedAfterAMinute() {
        after(1);
        int once = requests;
        after(59);
        assertThat(requests).isPositive().isEqualTo(once);
        after(1);
        assertThat(requests).isGreaterThan(once);
    }

    private Optional<String> after(int seconds) {
        for (int second = 0; second < seconds; second++) {
            nowNs += SECONDS.toNanos(1);
            forecasts.tick(() -> false, nowNs);
        }
        return forecasts.overdue(nowNs);
    }
}
