package io.quorumfence.agent.vm.core.step;

import io.quorumfence.model.message.ActiveAlert;
import io.quorumfence.wire.api.StatusMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The alerts that were reported in the last few seconds, so that two coordinators that briefly disagree do not make one
 * flap. A report replaces the earlier ones of the same code and subject.
 */
final class RecentAlerts {
    static final long KEPT_NS = TimeUnit.SECONDS.toNanos(5);

    private final Map<ActiveAlert, Long> reportedNs = new LinkedHashMap<>();
    private boolean hasNews;

    void reported(List<ActiveAlert> alerts, long nowNs) {
        reportedNs
                .keySet()
                .removeIf(old -> alerts.stream()
                        .anyMatch(alert -> alert.code().equals(old.code())
                                && alert.subject().equals(old.subject())));
        alerts.forEach(alert -> reportedNs.put(alert, nowNs));
        hasNews |= !alerts.isEmpty();
    }

    /** Whether an alert has been reported or has expired since the last call of {@link #standing}. */
    boolean hasChanged(long nowNs) {
        hasNews |= reportedNs.values().removeIf(lastNs -> nowNs - lastNs > KEPT_NS);
        return hasNews;
    }

    Stream<StatusMessage.Alert> standing(long nowNs) {
        reportedNs.values().removeIf(lastNs -> nowNs - lastNs > KEPT_NS);
        hasNews = false;
        return reportedNs.keySet().stream()
                .map(alert -> StatusMessage.Alert.of(alert.code(), alert.text(), alert.subject()));
    }
}
