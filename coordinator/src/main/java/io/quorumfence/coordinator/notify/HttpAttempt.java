package io.quorumfence.coordinator.notify;

import io.quorumfence.coordinator.notify.core.Notifier.Result;
import io.quorumfence.coordinator.notify.core.Notifier.Retry;
import io.quorumfence.receiver.Receiver;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import io.vertx.ext.web.codec.BodyCodec;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One request to a webhook or an Alertmanager. No answer's body is shown, because it may repeat the secret path. */
record HttpAttempt(Vertx vertx, Receiver.Target target, ReceiverKeys keys) {
    /** The answers with which a server, or a filter in front of it, objects to one message. */
    private static final Set<Integer> REFUSALS = Set.of(400, 403, 413, 422);

    /** A webhook may refuse HEAD in many ways. These answers mean that a message would not arrive either. */
    private static final Set<Integer> UNREACHABLE = Set.of(407, 410, 502, 503, 504);

    Future<Result> probe() {
        return request(HttpMethod.HEAD, HttpRequest::send)
                .map(answer -> UNREACHABLE.contains(answer.statusCode()) ? failure(answer) : new Result(true, ""));
    }

    Future<Result> post(Buffer body) {
        return request(
                        HttpMethod.POST,
                        request -> request.putHeader("Content-Type", "application/json")
                                .sendBuffer(body))
                .map(answer -> answer.statusCode() / 100 == 2 ? new Result(true, "") : failure(answer));
    }

    private static Result failure(HttpResponse<Void> answer) {
        int status = answer.statusCode();
        return new Result(
                false,
                (status == 407 ? "the proxy" : "the server") + " answered HTTP " + status,
                new Retry(REFUSALS.contains(status), waitMs(answer.getHeader("Retry-After")), List.of()));
    }

    /** The header holds seconds or a date. */
    private static long waitMs(@Nullable String retryAfter) {
        String text = Objects.requireNonNullElse(retryAfter, "0").strip();
        try {
            return text.matches("\\d{1,9}")
                    ? TimeUnit.SECONDS.toMillis(Long.parseLong(text))
                    : Math.max(
                            0,
                            ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME)
                                            .toInstant()
                                            .toEpochMilli()
                                    - System.currentTimeMillis());
        } catch (DateTimeParseException e) {
            return 0;
        }
    }

    private Future<HttpResponse<Void>> request(
            HttpMethod method, Function<HttpRequest<Void>, Future<HttpResponse<Void>>> send) {
        WebClient client = WebClient.create(
                vertx,
                new WebClientOptions()
                        .setTrustOptions(keys.trust)
                        .setProxyOptions(keys.proxy)
                        .setConnectTimeout(Delivery.CONNECT_MS)
                        .setFollowRedirects(false)
                        .setUserAgent("quorumfence-coordinator"));
        String url = target instanceof Receiver.Alertmanager manager ? manager.url() + "/api/v2/alerts" : keys.secret;
        HttpRequest<Void> request = client.requestAbs(method, url).as(BodyCodec.none());
        target.login().ifPresent(login -> request.basicAuthentication(login.user(), keys.secret));
        // The request's own timeout would put the path into its message.
        return send.apply(request).timeout(Delivery.IDLE_S, TimeUnit.SECONDS).onComplete(done -> client.close());
    }
}
