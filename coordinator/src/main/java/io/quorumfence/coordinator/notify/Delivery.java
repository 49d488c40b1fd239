package io.quorumfence.coordinator.notify;

import io.quorumfence.cause.Causes;
import io.quorumfence.coordinator.notify.core.Notifier;
import io.quorumfence.coordinator.peers.Peers;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.receiver.Receiver;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.net.TrustOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Sends messages to receivers, on an event loop of its own, so that TLS handshakes do not delay the gate. Each attempt
 * reads the receiver's files again and makes a new connection. Any thread.
 */
final class Delivery {
    static final int CONNECT_MS = 10_000;
    static final int IDLE_S = 30;

    private static final int TROUBLE_MAX = 300;

    private final Vertx vertx;
    private final Context loop;
    private final WorkerExecutor files;
    private final MessageFormats formats;

    /** Read once, because an update of Java may remove the directory that holds its authorities. */
    private final TrustOptions systemTrust;

    private Delivery(Context loop, String cell, TrustOptions systemTrust) {
        this.loop = loop;
        this.systemTrust = systemTrust;
        vertx = loop.owner();
        files = vertx.createSharedWorkerExecutor("qf-receiver-files", 2);
        formats = new MessageFormats(cell);
    }

    static Future<Delivery> start(Vertx vertx, String cell) {
        Promise<Delivery> started = Promise.promise();
        return vertx.deployVerticle(context -> context.executeBlocking(() -> Peers.trusting(List.of()), false)
                        .onSuccess(trust -> started.complete(new Delivery(context, cell, trust))))
                .compose(id -> started.future());
    }

    /** @param only the mail addresses that get it; empty for all */
    Future<Notifier.Result> send(Receiver receiver, List<Notice> notices, List<String> only) {
        return attempt(
                receiver, mail -> mail.send(formats, notices.get(0), only), http -> http.post(body(receiver, notices)));
    }

    /** Checks the connection, and a mail server's login, without a message. */
    Future<Notifier.Result> probe(Receiver receiver) {
        return attempt(receiver, MailAttempt::probe, HttpAttempt::probe);
    }

    /** Never fails, ends within two minutes, and completes on the caller's context. */
    private Future<Notifier.Result> attempt(
            Receiver receiver,
            Function<MailAttempt, Future<Notifier.Result>> mail,
            Function<HttpAttempt, Future<Notifier.Result>> http) {
        Context caller = vertx.getOrCreateContext();
        Promise<Notifier.Result> result = Promise.promise();
        loop.runOnContext(begun -> files.executeBlocking(() -> new ReceiverKeys(receiver, systemTrust), false)
                .timeout(CONNECT_MS, TimeUnit.MILLISECONDS)
                .compose(keys -> receiver.target() instanceof Receiver.Mail server
                        ? files.executeBlocking(() -> receiver.options().ehlo().orElseGet(Delivery::ownName), false)
                                .compose(name -> mail.apply(new MailAttempt(vertx, server, name, keys)))
                        : http.apply(new HttpAttempt(vertx, receiver.target(), keys)))
                .otherwise(cause -> new Notifier.Result(false, trouble(cause)))
                .onSuccess(found -> caller.runOnContext(back -> result.complete(found))));
        return result.future();
    }

    private static String ownName() {
        try {
            return InetAddress.getLocalHost().getCanonicalHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    private Buffer body(Receiver receiver, List<Notice> notices) {
        if (receiver.target() instanceof Receiver.Alertmanager) {
            long wallMs = System.currentTimeMillis();
            return new JsonArray(notices.stream()
                            .map(notice -> formats.alert(notice, wallMs))
                            .toList())
                    .toBuffer();
        }
        Notice notice = notices.get(0);
        return (receiver.options().sendsCards() ? formats.card(notice) : formats.chat(notice)).toBuffer();
    }

    static String trouble(Throwable failure) {
        List<Throwable> chain =
                Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList();
        String text = Causes.of(failure);
        if (failure instanceof TimeoutException) {
            text = "no answer in time";
        } else if (chain.stream().anyMatch(CertificateException.class::isInstance)) {
            text = "the server's certificate is not accepted (" + Causes.of(chain.get(chain.size() - 1))
                    + "); check its name and ca";
        } else if (chain.stream().anyMatch(SSLException.class::isInstance)) {
            text = "the TLS handshake failed; check the port, and which kind of TLS it expects";
        }
        text = text.replaceAll("[\\p{Cc}\\s]+", " ").strip();
        return text.substring(0, Math.min(TROUBLE_MAX, text.length()));
    }
}
