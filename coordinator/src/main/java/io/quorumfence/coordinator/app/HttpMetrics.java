package io.quorumfence.coordinator.app;

import io.micrometer.core.instrument.Tags;
import io.vertx.micrometer.Label;
import io.vertx.micrometer.MicrometerMetricsOptions;
import java.util.EnumSet;
import java.util.Set;

/**
 * The labels of Vert.x's own metrics. Vert.x counts a request before authentication and keeps every series for good, so
 * no label may have values that a caller can invent.
 */
final class HttpMetrics {
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");

    private HttpMetrics() {}

    static MicrometerMetricsOptions options() {
        return new MicrometerMetricsOptions()
                .setEnabled(true)
                .setLabels(
                        EnumSet.of(Label.HTTP_METHOD, Label.HTTP_CODE, Label.POOL_TYPE, Label.POOL_NAME, Label.EB_SIDE))
                // Replaces the label before Vert.x or Micrometer remember it, which a MeterFilter would not.
                .setServerRequestTagsProvider(request -> {
                    String method = request.method().name();
                    return Tags.of(Label.HTTP_METHOD.toString(), METHODS.contains(method) ? method : "OTHER");
                });
    }
}
