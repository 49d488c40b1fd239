package io.quorumfence.coordinator.notify;

import io.quorumfence.coordinator.notify.core.Notifier.Result;
import io.quorumfence.coordinator.notify.core.Notifier.Retry;
import io.quorumfence.coordinator.protocol.Notice;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.receiver.Receiver;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.mail.LoginOption;
import io.vertx.ext.mail.MailClient;
import io.vertx.ext.mail.MailConfig;
import io.vertx.ext.mail.MailMessage;
import io.vertx.ext.mail.SMTPException;
import io.vertx.ext.mail.StartTLSOptions;
import io.vertx.ext.mail.impl.SMTPConnectionPool;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One message or probe to a mail server. A worker makes each client, because that seeds a random generator. */
record MailAttempt(Vertx vertx, Receiver.Mail mail, String greeting, ReceiverKeys keys) {
    private static final int ATTEMPT_S = 45;

    /** From this reply code on, the server refuses an address or a message. Lower ones concern the session. */
    private static final int REFUSED = 550;

    /** Connects, starts TLS and logs in. Only the library's pool does that without a message. */
    Future<Result> probe() {
        return vertx.executeBlocking(() -> new SMTPConnectionPool(vertx, config(false)), false)
                .compose(pool -> pool.getConnection(greeting)
                        .timeout(ATTEMPT_S, TimeUnit.SECONDS)
                        .compose(connection -> connection.returnToPool())
                        .onComplete(done -> pool.close()))
                .map(new Result(true, ""));
    }

    /** @param only empty for all addresses */
    Future<Result> send(MessageFormats formats, Notice notice, List<String> only) {
        MailMessage message = new MailMessage()
                .setFrom(mail.from())
                .setSubject(formats.subject(notice))
                .setText(formats.body(notice))
                // Mailboxes drop a repeated Message-ID, and ids repeat in a cell that has lost its log.
                .addHeader("Message-ID", "<" + notice.id() + "." + notice.atMs() + "@" + domain() + ">")
                .addHeader("X-Quorumfence-Id", notice.id())
                .addHeader("Auto-Submitted", "auto-generated");
        Future<List<String>> missed = only.isEmpty() ? send(message, mail.to()) : Future.succeededFuture(only);
        return missed.compose(addresses -> singly(message, addresses))
                .recover(cause -> cause instanceof SMTPException reply && reply.getReplyCode() >= REFUSED
                        ? Future.succeededFuture(
                                new Result(false, Delivery.trouble(cause), new Retry(true, 0, List.of())))
                        : Future.failedFuture(cause));
    }

    /** The library gives the server's reason only for a message with one address. */
    private Future<Result> singly(MailMessage message, List<String> addresses) {
        List<String> refused = new ArrayList<>();
        List<String> deferred = new ArrayList<>();
        return Future.all(addresses.stream()
                        .map(address -> send(message, List.of(address))
                                .onFailure(cause -> (cause instanceof SMTPException reply && reply.isPermanent()
                                                ? refused
                                                : deferred)
                                        .add(address))
                                .otherwiseEmpty())
                        .toList())
                .map(done -> new Result(
                        true,
                        Stream.of(
                                        refused.isEmpty() ? "" : "the server refuses " + Phrases.some(refused),
                                        deferred.isEmpty() ? "" : "the server defers " + Phrases.some(deferred))
                                .filter(part -> !part.isEmpty())
                                .collect(Collectors.joining("; ")),
                        new Retry(false, 0, deferred)));
    }

    /** Returns the addresses that the server has not accepted. Fails if it accepts none. */
    private Future<List<String>> send(MailMessage message, List<String> to) {
        return vertx.executeBlocking(() -> MailClient.create(vertx, config(to.size() > 1)), false)
                .compose(client -> client.sendMail(new MailMessage(message).setTo(to))
                        .timeout(ATTEMPT_S, TimeUnit.SECONDS)
                        .onComplete(done -> client.close()))
                .map(result -> to.stream()
                        .filter(address -> !result.getRecipients().contains(address))
                        .toList());
    }

    private String domain() {
        return mail.from().substring(mail.from().indexOf('@') + 1);
    }

    /** The library verifies the server's name only if the configuration is new and names no algorithm for that. */
    private MailConfig config(boolean allowsRefusals) {
        MailConfig config = new MailConfig(mail.server(), mail.port())
                .setSsl(mail.tls() == Receiver.Tls.IMPLICIT)
                .setStarttls(mail.tls() == Receiver.Tls.STARTTLS ? StartTLSOptions.REQUIRED : StartTLSOptions.DISABLED)
                .setTrustOptions(keys.trust)
                .setProxyOptions(keys.proxy)
                .setConnectTimeout(Delivery.CONNECT_MS)
                .setIdleTimeout(Delivery.IDLE_S)
                .setKeepAlive(false)
                .setPipelining(false)
                .setOwnHostname(greeting)
                .setAllowRcptErrors(allowsRefusals);

        mail.login()
                .ifPresent(login -> config.setLogin(LoginOption.REQUIRED)
                        .setAuthMethods("PLAIN LOGIN CRAM-MD5")
                        .setUsername(login.user())
                        .setPassword(keys.secret));
        return config;
    }
}
