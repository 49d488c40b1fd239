package io.quorumfence.agent.alert;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumfence.agent.host.EventLoops;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.message.VmNames;
import io.quorumfence.model.observation.EffectObservation.AlertDelivered;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.wire.api.Messages;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers alerts to each receiver in order, with retries and a growing pause until an alert's time is up. Each
 * receiver has its own thread, so neither the agent's loop nor the other receiver waits for it.
 * {@link #deliver} returns at once, on any thread, and is answered by AlertDelivered for each channel.
 */
public final class AlertDelivery implements AutoCloseable {
    /** For each receiver. Further alerts are given up, and counted. */
    static final int PENDING_MAX = 64;

    private static final Logger LOG = LoggerFactory.getLogger(AlertDelivery.class);
    private static final long PAUSE_MAX_MS = 30_000;

    private final AlertSpec spec;
    private final VmNames names;
    private final MeterRegistry meters;
    private final Consumer<Observation> inbox;
    private final LongSupplier clockNs;
    private final AtomicInteger pending = new AtomicInteger();
    private final Map<AlertChannel, ExecutorService> channels = new LinkedHashMap<>();

    public AlertDelivery(
            AlertSpec spec, VmNames names, MeterRegistry meters, Consumer<Observation> inbox, LongSupplier clockNs) {
        this.spec = spec;
        this.names = names;
        this.meters = meters;
        this.inbox = inbox;
        this.clockNs = clockNs;
        long timeoutMs = spec.timeout().toMillis();
        spec.webhook().ifPresent(url -> add(new WebhookChannel(EventLoops.shared(), url, spec.tokenFile(), timeoutMs)));
        if (!spec.command().isEmpty()) {
            add(new CommandChannel(spec.command(), spec.timeout()));
        }
        Gauge.builder("quorumfence.alerts.pending", pending, AtomicInteger::get)
                .description("alerts that no receiver has taken yet")
                .register(meters);
        meters.counter("quorumfence.alerts.failed");
        meters.counter("quorumfence.alerts.delivered");
    }

    private void add(AlertChannel channel) {
        channels.put(channel, Threads.serial("alert-" + channel.name(), PENDING_MAX - 1));
    }

    public void deliver(DeliverAlert alert) {
        Instant at = Instant.now();
        long untilNs = clockNs.getAsLong() + spec.retryFor().toNanos();
        channels.forEach((channel, queue) -> {
            pending.incrementAndGet();
            try {
                queue.execute(() -> send(channel, alert, encode(alert, at), untilNs));
            } catch (RejectedExecutionException full) {
                settled(channel, alert, false, PENDING_MAX + " other alerts are waiting");
            }
        });
    }

    /** The first call loads and locks much of Jackson, which takes seconds on a busy host. */
    private String encode(DeliverAlert alert, Instant at) {
        StatusMessage.Alert named = StatusMessage.Alert.of(alert.code(), alert.text(), alert.subject())
                .named(names);
        JsonObject subject = new JsonObject(Messages.toMap(named));
        subject.getMap().keySet().retainAll(List.of("host", "vms"));
        JsonObject json = new JsonObject()
                .put("v", 1)
                .put("cell", spec.cell())
                .put("host", spec.host())
                .put("code", alert.code())
                .put("text", alert.raised() ? named.text() : resolved(named))
                .put("subject", subject)
                .put("state", alert.raised() ? "raised" : "cleared")
                .put("at", at.toString());
        return (alert.raised() ? json : json.put("raisedText", named.text())).encode();
    }

    /** Without the alarm's words, because a chat shows only this text. */
    private static String resolved(StatusMessage.Alert alert) {
        List<String> subjects = Stream.concat(
                        Stream.ofNullable(alert.host()),
                        Stream.ofNullable(alert.vms())
                                .flatMap(List::stream)
                                .map(vm -> "VM " + Objects.requireNonNullElse(vm.name(), vm.vm())))
                .toList();
        return "Resolved: the alert " + alert.code() + (subjects.isEmpty() ? "" : " about " + Phrases.some(subjects))
                + " has ended.";
    }

    /** Makes at least one attempt, however long the alert has waited. */
    private void send(AlertChannel channel, DeliverAlert alert, String json, long untilNs) {
        long pauseMs = spec.firstPause().toMillis();
        try {
            for (int number = 1; ; number++) {
                try {
                    channel.attempt(json);
                    settled(channel, alert, true, "");
                    return;
                } catch (IOException e) {
                    if (clockNs.getAsLong() + TimeUnit.MILLISECONDS.toNanos(pauseMs) > untilNs) {
                        settled(channel, alert, false, e.getMessage() + ", after " + Phrases.count(number, "attempt"));
                        return;
                    }
                }
                Thread.sleep(pauseMs);
                pauseMs = Math.min(PAUSE_MAX_MS, 2 * pauseMs);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void settled(AlertChannel channel, DeliverAlert alert, boolean ok, String detail) {
        pending.decrementAndGet();
        meters.counter(ok ? "quorumfence.alerts.delivered" : "quorumfence.alerts.failed")
                .increment();
        if (!ok) {
            LOG.error("alert {} was not delivered by {}: {}", alert.code(), channel.name(), detail);
        }
        inbox.accept(new AlertDelivered(alert.code(), ok, channel.name() + (detail.isEmpty() ? "" : ": " + detail)));
    }

    @Override
    public void close() {
        channels.values().forEach(ExecutorService::shutdownNow);
    }
}
