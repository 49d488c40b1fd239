package io.quorumfence.coordinator.notify;

import io.quorumfence.cause.Causes;
import io.quorumfence.coordinator.core.notify.Notifier;
import io.quorumfence.coordinator.view.Notice;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.receiver.Receiver;
import io.quorumfence.receiver.ReceiverSecrets;
import io.quorumfence.yaml.TextFile;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.ext.mail.LoginOption;
import io.vertx.ext.mail.MailClient;
import io.vertx.ext.mail.MailConfig;
import io.vertx.ext.mail.MailMessage;
import io.vertx.ext.mail.StartTLSOptions;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import io.vertx.ext.web.codec.BodyCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to receivers, on an event loop of its own, so that TLS handshakes do not delay the gate. Each attempt
 * reads the receiver's files again and makes a new connection. Any thread.
 */
final class Delivery {
    private static final int CONNECT_MS = 10_000;
    private static final int IDLE_S = 30;
    private static final int ATTEMPT_S = 45;
    private static final int TROUBLE_MAX = 300;

    private final Vertx vertx;
    private final Context loop;
    private final WorkerExecutor files;
    private final MessageFormats formats;

    /** The contents of a receiver's files. Not a record, whose text would show the secret. */
    private static final class Keys {
        private final String secret;
        private final @Nullable PemTrustOptions trust;

        Keys(Receiver receiver) throws IOException {
            Receiver.Target target = receiver.target();
            if (target instanceof Receiver.Chat chat) {
                secret = read(
                        chat.urlFile(), text -> ReceiverSecrets.webhook(text).toString());
            } else {
                secret = target.login().isEmpty()
                        ? ""
                        : read(target.login().get().passwordFile(), ReceiverSecrets::password);
            }
            trust = receiver.ca().isEmpty()
                    ? null
                    : new PemTrustOptions().addCertValue(read(receiver.ca().get(), Buffer::buffer));
        }

        private static <T> T read(Path file, Function<String, T> content) throws IOException {
            try {
                return content.apply(TextFile.read(file));
            } catch (IOException | IllegalArgumentException e) {
                throw new IOException(Causes.ofFile(file, e), e);
            }
        }
    }

    private Delivery(Context loop, String cell) {
        this.loop = loop;
        vertx = loop.owner();
        files = vertx.createSharedWorkerExecutor("qf-receiver-files", 2);
        formats = new MessageFormats(cell);
    }

    static Future<Delivery> start(Vertx vertx, String cell) {
        Promise<Delivery> started = Promise.promise();
        return vertx.deployVerticle(context -> {
                    started.complete(new Delivery(context, cell));
                    return Future.succeededFuture();
                })
                .compose(id -> started.future());
    }

    /** Never fails, ends within a minute, and completes on the caller's context. */
    Future<Notifier.Result> send(Receiver receiver, List<Notice> notices) {
        Context caller = vertx.getOrCreateContext();
        Promise<Notifier.Result> result = Promise.promise();
        loop.runOnContext(begun -> files.executeBlocking(() -> new Keys(receiver), false)
                .timeout(CONNECT_MS, TimeUnit.MILLISECONDS)
                .compose(keys -> attempt(receiver.target(), keys, notices))
                .otherwise(cause -> new Notifier.Result(false, trouble(cause)))
                .onSuccess(found -> caller.runOnContext(back -> result.complete(found))));
        return result.future();
    }

    private Future<Notifier.Result> attempt(Receiver.Target target, Keys keys, List<Notice> notices) {
        if (target instanceof Receiver.Mail mail) {
            // The library seeds a random generator for each client, which may block.
            return files.executeBlocking(() -> MailClient.create(vertx, config(mail, keys)), false)
                    .compose(client -> mail(client, mail, notices.get(0)).onComplete(done -> client.close()));
        }
        if (target instanceof Receiver.Alertmanager manager) {
            long wallMs = System.currentTimeMillis();
            JsonArray alerts = new JsonArray(notices.stream()
                    .map(notice -> formats.alert(notice, wallMs))
                    .toList());
            return post(manager.url() + "/api/v2/alerts", target, keys, alerts.toBuffer());
        }
        return post(keys.secret, target, keys, formats.chat(notices.get(0)).toBuffer());
    }

    /** The library verifies the server's name only if the configuration is new and names no algorithm for that. */
    private static MailConfig config(Receiver.Mail mail, Keys keys) {
        MailConfig config = new MailConfig(mail.server(), mail.port())
                .setSsl(mail.tls() == Receiver.Tls.IMPLICIT)
                .setStarttls(mail.tls() == Receiver.Tls.STARTTLS ? StartTLSOptions.REQUIRED : StartTLSOptions.DISABLED)
                .setTrustOptions(keys.trust)
                .setConnectTimeout(CONNECT_MS)
                .setIdleTimeout(IDLE_S)
                .setKeepAlive(false)
                .setPipelining(false)
                .setAllowRcptErrors(mail.to().size() > 1);
        mail.login()
                .ifPresent(login -> config.setLogin(LoginOption.REQUIRED)
                        .setAuthMethods("PLAIN LOGIN CRAM-MD5")
                        .setUsername(login.user())
                        .setPassword(keys.secret));
        return config;
    }

    private Future<Notifier.Result> mail(MailClient client, Receiver.Mail mail, Notice notice) {
        MailMessage message = new MailMessage()
                .setFrom(mail.from())
                .setTo(mail.to())
                .setSubject(formats.subject(notice))
                .setText(formats.body(notice))
                // Mailboxes drop a repeated Message-ID, and ids repeat in a cell that has lost its log.
                .addHeader(
                        "Message-ID",
                        "<" + notice.id() + "." + notice.atMs()
                                + mail.from().substring(mail.from().indexOf('@')) + ">")
                .addHeader("X-Quorumfence-Id", notice.id())
                .addHeader("Auto-Submitted", "auto-generated");
        return client.sendMail(message).timeout(ATTEMPT_S, TimeUnit.SECONDS).map(result -> {
            List<String> refused = mail.to().stream()
                    .filter(address -> !result.getRecipients().contains(address))
                    .toList();
            return new Notifier.Result(true, refused.isEmpty() ? "" : "the server refuses " + Phrases.some(refused));
        });
    }

    /** The answer's body is not shown, because an error page may repeat the secret path. */
    private Future<Notifier.Result> post(String url, Receiver.Target target, Keys keys, Buffer body) {
        WebClient client = WebClient.create(
                vertx,
                new WebClientOptions()
                        .setTrustOptions(keys.trust)
                        .setConnectTimeout(CONNECT_MS)
                        .setFollowRedirects(false)
                        .setUserAgent("quorumfence-coordinator"));
        HttpRequest<Void> request = client.postAbs(url)
                .putHeader("Content-Type", "application/json")
                .as(BodyCodec.none());
        target.login().ifPresent(login -> request.basicAuthentication(login.user(), keys.secret));
        // The request's own timeout would put the path into its message.
        return request.sendBuffer(body)
                .timeout(IDLE_S, TimeUnit.SECONDS)
                .onComplete(done -> client.close())
                .map(answer -> answer.statusCode() / 100 == 2
                        ? new Notifier.Result(true, "")
                        : new Notifier.Result(false, "the server answered HTTP " + answer.statusCode()));
    }

    private static String trouble(Throwable failure) {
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
