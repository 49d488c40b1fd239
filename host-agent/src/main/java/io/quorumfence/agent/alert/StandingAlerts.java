package io.quorumfence.agent.alert;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumfence.model.CellId;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.message.VmNames;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each alert and shows it in the metrics, also if no receiver is configured. */
public final class StandingAlerts {
    private static final Logger LOG = LoggerFactory.getLogger(StandingAlerts.class);

    private final CellId cell;
    private final MeterRegistry meters;
    private final VmNames names;
    private final Map<String, Set<AlertSubject>> standing = new ConcurrentHashMap<>();

    public StandingAlerts(CellId cell, MeterRegistry meters, VmNames names) {
        this.cell = cell;
        this.meters = meters;
        this.names = names;
    }

    public void note(DeliverAlert alert) {
        Set<AlertSubject> subjects = standing.computeIfAbsent(alert.code(), this::gauge);
        if (alert.raised()) {
            subjects.add(alert.subject());
            LOG.warn("alert {}: {}", alert.code(), names.in(alert.text()));
        } else {
            subjects.remove(alert.subject());
            LOG.info("alert {} is over: {}", alert.code(), names.in(alert.text()));
        }
    }

    private Set<AlertSubject> gauge(String code) {
        Set<AlertSubject> subjects = ConcurrentHashMap.newKeySet();
        Gauge.builder("quorumfence.alert", subjects, now -> now.isEmpty() ? 0 : 1)
                .description("1 while an alert with this code is active")
                .tags("cell", cell.value(), "code", code)
                .tag("severity", AlertCode.severity(code).word())
                .register(meters);
        return subjects;
    }
}
