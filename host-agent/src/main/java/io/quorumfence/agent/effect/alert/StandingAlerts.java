package io.quorumfence.agent.effect.alert;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.message.VmNames;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Every alert in log and metrics, whether or not anybody else is told. */
public final class StandingAlerts {
    private static final Logger LOG = LoggerFactory.getLogger(StandingAlerts.class);

    private final MeterRegistry meters;
    private final VmNames names;
    private final Map<String, AtomicInteger> standing = new ConcurrentHashMap<>();

    public StandingAlerts(MeterRegistry meters) {
        this(meters, VmNames.NONE);
    }

    public StandingAlerts(MeterRegistry meters, VmNames names) {
        this.meters = meters;
        this.names = names;
    }

    public void note(DeliverAlert alert) {
        AtomicInteger count = standing.computeIfAbsent(alert.code(), this::gauge);
        if (alert.raised()) {
            count.incrementAndGet();
            LOG.warn("alert {}: {}", alert.code(), names.in(alert.text()));
        } else {
            count.decrementAndGet();
            LOG.info("alert {} is over: {}", alert.code(), names.in(alert.text()));
        }
    }

    private AtomicInteger gauge(String code) {
        AtomicInteger count = new AtomicInteger();
        Gauge.builder("quorumfence.alert", count, now -> now.get() > 0 ? 1 : 0)
                .description("1 while an alert with this code is active")
                .tag("code", code)
                .register(meters);
        return count;
    }
}
