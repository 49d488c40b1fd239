package io.quorumfence.agent.recovery;

import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.message.ActiveAlert;
import io.quorumfence.wire.api.StatusMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Raises the coordinators' recovery alerts through this agent's channels. An alert ends when polls have not named it
 * for a while, so two coordinators that briefly disagree do not make it flap. Thread-safe.
 */
final class RelayedAlerts {
    private static final long KEPT_NS = TimeUnit.SECONDS.toNanos(5);

    private record Seen(long firstNs, long lastNs) {}

    private final Consumer<LocalCommand> deliver;
    private final Map<ActiveAlert, Seen> standing = new LinkedHashMap<>();

    RelayedAlerts(Consumer<LocalCommand> deliver) {
        this.deliver = deliver;
    }

    synchronized void polled(List<ActiveAlert> alerts, long nowNs) {
        for (ActiveAlert alert : alerts) {
            if (!standing.containsKey(alert)) {
                deliver.accept(new LocalCommand.DeliverAlert(alert.code(), alert.text(), true, alert.subject()));
            }
            standing.merge(alert, new Seen(nowNs, nowNs), (old, now) -> new Seen(old.firstNs(), nowNs));
        }
        Map.copyOf(standing).forEach((alert, seen) -> {
            if (nowNs - seen.lastNs() > KEPT_NS) {
                standing.remove(alert);
                deliver.accept(new LocalCommand.DeliverAlert(alert.code(), alert.text(), false, alert.subject()));
            }
        });
    }

    synchronized List<StatusMessage.Alert> standing(long nowNs) {
        return standing.entrySet().stream()
                .map(alert -> StatusMessage.Alert.of(
                                alert.getKey().code(),
                                alert.getKey().text(),
                                alert.getKey().subject())
                        .since(TimeUnit.NANOSECONDS.toMillis(
                                nowNs - alert.getValue().firstNs())))
                .toList();
    }
}
