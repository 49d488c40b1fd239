package io.quorumfence.coordinator.notify;

import io.quorumfence.cause.Causes;
import io.quorumfence.coordinator.config.CoordinatorConfig;
import io.quorumfence.coordinator.config.TlsCheck;
import io.quorumfence.coordinator.notify.core.CellReport;
import io.quorumfence.coordinator.notify.core.Notifier;
import io.quorumfence.coordinator.peers.Peers;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.coordinator.protocol.Notice.Content;
import io.quorumfence.coordinator.protocol.Notice.Phase;
import io.quorumfence.coordinator.protocol.Notice.Topic;
import io.quorumfence.coordinator.protocol.Notifications;
import io.quorumfence.coordinator.protocol.Notifications.Sender;
import io.quorumfence.coordinator.protocol.Notifications.TestResult;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.quorumfence.coordinator.status.CellPictures;
import io.quorumfence.model.CellId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.receiver.Receiver;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link Notifier} of one cell. Its constructor blocks; afterwards it belongs to the gate's loop. */
public final class NotificationLoop {
    private static final Logger LOG = LoggerFactory.getLogger(NotificationLoop.class);
    private static final long PERIOD_MS = 1_000;

    private final Vertx vertx;
    private final CellId cell;
    private final String coordinator;
    private final Map<String, Receiver> receivers = new LinkedHashMap<>();
    private final Notifier notifier;
    private final NoticeFile file;
    private final Promise<Delivery> delivery = Promise.promise();
    private final Map<URI, String> versions = new HashMap<>();
    private final Set<URI> asked = new HashSet<>();
    private final Map<String, String> troubles = new HashMap<>();

    public NotificationLoop(Vertx vertx, CoordinatorConfig config, CellId cell) {
        this.vertx = vertx;
        this.cell = cell;
        coordinator = TlsCheck.certificate(config.tls())
                .own()
                .getSubjectX500Principal()
                .getName()
                .replaceFirst(".*?CN=([^,]+).*", "$1");
        config.receivers().getOrDefault(cell, List.of()).forEach(receiver -> receivers.put(receiver.name(), receiver));
        long wallMs = System.currentTimeMillis();
        notifier = new Notifier(
                new Notifier.Self(cell.value(), coordinator, UUID.randomUUID().toString(), wallMs),
                receivers.values().stream()
                        .map(receiver -> new Notifier.Route(
                                receiver.name(), receiver.least(), receiver.target() instanceof Receiver.Alertmanager))
                        .toList(),
                MessageFormats::time,
                System.nanoTime());
        file = new NoticeFile(vertx, Path.of(config.history() + "-notifications-" + cell + ".json"));
        // This also loads the names of time zones, which is too slow for an event loop.
        LOG.info(
                "Notifications of cell {} go to {} from {} on.",
                cell,
                Phrases.list(receivers.keySet()),
                MessageFormats.time(wallMs));
    }

    public void start(CellPictures pictures, Peers peers) {
        Delivery.start(vertx, cell.value()).onComplete(delivery);
        file.load(notifier);
        pictures.include(cell, notifier::alerts);
        vertx.setPeriodic(PERIOD_MS, timer -> {
            peers.others().stream().filter(asked::add).forEach(address -> ask(peers, address));
            pictures.latest(cell)
                    .ifPresent(picture -> notifier.step(
                                    CellReport.of(picture), System.currentTimeMillis(), System.nanoTime())
                            .forEach(this::send));
            notifier.probes().forEach(this::probe);
            file.save(notifier);
        });
    }

    /** See {@link Notifier#report}. */
    public Sender report(String known) {
        return notifier.report(known);
    }

    /** Sends a test message to each receiver, at that receiver's least severity and past its queue. */
    public List<Future<TestResult>> test() {
        return receivers.values().stream()
                .map(receiver -> deliver(
                                receiver, started -> started.send(receiver, List.of(testMessage(receiver)), List.of()))
                        .map(result -> {
                            notifier.tested(receiver.name(), result, System.currentTimeMillis());
                            return new TestResult(cell.value(), coordinator, receiver.name(), result.trouble());
                        }))
                .toList();
    }

    private Notice testMessage(Receiver receiver) {
        long wallMs = System.currentTimeMillis();
        String text = "An operator ran qf alert test. The receiver " + receiver.name() + " gets messages of severity "
                + receiver.least().word() + " and above. No action is needed.";
        return new Notice(
                cell + ".test." + wallMs,
                1,
                List.of(),
                wallMs,
                new Topic(MessageFormats.TEST, "", receiver.least().word()),
                new Content(Phase.BEGUN, wallMs, List.of(), List.of(), "a test from " + coordinator, List.of(text)),
                List.of(),
                List.of(),
                List.of());
    }

    private void ask(Peers peers, URI address) {
        peers.get(address, "/v1/notifications?cell=" + cell + "&known=" + versions.getOrDefault(address, "none"))
                .map(json -> ApiReader.read(json, Notifications.class).cells())
                .onComplete(done -> asked.remove(address))
                .onFailure(cause -> LOG.debug("{} shares no notifications: {}", address, Causes.of(cause)))
                .onSuccess(senders -> senders.forEach(sender -> {
                    notifier.heard(sender, System.currentTimeMillis());
                    versions.put(address, sender.version());
                }));
    }

    private void probe(String name) {
        Receiver receiver = Objects.requireNonNull(receivers.get(name));
        deliver(receiver, started -> started.probe(receiver)).onSuccess(result -> notifier.probed(name, result));
    }

    private void send(Notifier.Send send) {
        Receiver receiver = Objects.requireNonNull(receivers.get(send.receiver()));
        deliver(receiver, started -> started.send(receiver, send.notices(), send.only()))
                .onSuccess(result -> {
                    notifier.sent(send, result, System.currentTimeMillis());
                    if (result.accepted() && !send.isRefresh()) {
                        Notice notice = send.notices().get(0);
                        LOG.atInfo()
                                .addKeyValue("id", notice.id())
                                .log(
                                        "Notified {}: {}.",
                                        send.receiver(),
                                        notice.content().title());
                    }
                });
    }

    private Future<Notifier.Result> deliver(Receiver receiver, Function<Delivery, Future<Notifier.Result>> attempt) {
        return delivery.future().compose(attempt).onSuccess(result -> {
            String before = troubles.put(receiver.name(), result.trouble());
            if (!result.trouble().isEmpty() && !result.trouble().equals(before)) {
                LOG.warn("Cannot notify {}: {}", receiver.name(), result.trouble());
            }
        });
    }
}
