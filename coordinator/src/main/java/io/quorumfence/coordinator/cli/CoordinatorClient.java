package io.quorumfence.coordinator.cli;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's REST for the command line. Blocks; every failure is one line. Uses {@link HttpURLConnection} and
 * Jackson's streaming parser because they load in a fraction of the time of their larger counterparts.
 */
final class CoordinatorClient {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(15);
    /** A change waits for the cell record, which slow storage delays; the coordinator bounds that wait. */
    private static final Duration CHANGE_LIMIT = Duration.ofMinutes(10);

    static {
        // The JDK would otherwise send a POST again after a broken connection.
        System.setProperty("sun.net.http.retryPost", "false");
    }

    private final URI base;
    private final @Nullable SSLSocketFactory tls;
    private final Optional<String> token;

    CoordinatorClient(String url, Credentials credentials) {
        try {
            base = URI.create(url.endsWith("/") ? url.substring(0, url.length() - 1) : url);
        } catch (IllegalArgumentException e) {
            throw new CliFault(Exit.USAGE, "--coordinator '" + url + "' is not a URL");
        }
        boolean fits = ("http".equals(base.getScheme()) || "https".equals(base.getScheme())) && base.getHost() != null;
        if (!fits) {
            throw new CliFault(Exit.USAGE, "--coordinator '" + url + "' must be like http://127.0.0.1:8080");
        }
        token = credentials.token(url);
        tls = "https".equals(base.getScheme()) ? credentials.tls().getSocketFactory() : null;
    }

    /** An answer, whatever its status. */
    record Answer(int status, JsonObject body) {
        String text(String name) {
            return body.getString(name, "");
        }
    }

    /** Reads; anything but 200 is a fault. */
    JsonObject get(String path) {
        Answer answer = look(path);
        if (answer.status() != 200) {
            throw fault(answer);
        }
        return answer.body();
    }

    /** Reads, and leaves the status to the caller. */
    Answer look(String path) {
        return send("GET", path, null, ANSWER_LIMIT);
    }

    Answer post(String path, JsonObject body, Duration wait) {
        return send("POST", path, body, wait.plus(CHANGE_LIMIT));
    }

    Answer delete(String path) {
        return send("DELETE", path, null, CHANGE_LIMIT);
    }

    /** What an answer that is no verdict means for the caller. */
    static CliFault fault(Answer answer) {
        String code = answer.text("code");
        String line = code.isEmpty()
                ? "the coordinator answered HTTP " + answer.status()
                : code + ": " + answer.text("detail");
        if (answer.status() == 401 || answer.status() == 403) {
            return new CliFault(Exit.NOT_PERMITTED, line + "; give a token with --token-file or QF_TOKEN_FILE");
        }
        if (answer.status() == 503 || answer.status() == 429) {
            return new CliFault(Exit.UNAVAILABLE, line);
        }
        return new CliFault(answer.status() >= 500 || code.isEmpty() ? Exit.SOFTWARE : Exit.USAGE, line);
    }

    private HttpURLConnection open(String method, String path, Duration limit) throws IOException {
        HttpURLConnection call =
                (HttpURLConnection) URI.create(base + path).toURL().openConnection();
        if (call instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls);
        }
        call.setRequestMethod(method);
        call.setInstanceFollowRedirects(false);
        call.setConnectTimeout((int) CONNECT_LIMIT.toMillis());
        call.setReadTimeout((int) Math.min(Integer.MAX_VALUE, limit.toMillis()));
        call.setRequestProperty("Accept", "application/json, application/problem+json");
        token.ifPresent(secret -> call.setRequestProperty("Authorization", "Bearer " + secret));
        return call;
    }

    private static Answer answer(HttpURLConnection call) throws IOException {
        int status = call.getResponseCode();
        try (InputStream in = status < 400 ? call.getInputStream() : call.getErrorStream()) {
            String text = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            if (!text.isBlank() && new JacksonCodec().fromString(text, Object.class) instanceof JsonObject body) {
                return new Answer(status, body);
            }
            throw new DecodeException("not an object");
        }
    }

    private Answer send(String method, String path, @Nullable JsonObject body, Duration limit) {
        try {
            HttpURLConnection call = open(method, path, limit);
            if (body != null) {
                call.setRequestProperty("Content-Type", "application/json");
                call.setDoOutput(true);
                call.getOutputStream().write(body.encode().getBytes(StandardCharsets.UTF_8));
            }
            return answer(call);
        } catch (DecodeException e) {
            throw new CliFault(Exit.SOFTWARE, base + " answered something that is not JSON; is it a coordinator?");
        } catch (SocketTimeoutException e) {
            throw new CliFault(Exit.UNAVAILABLE, "the coordinator at " + base + " gave no answer in time");
        } catch (ConnectException | UnknownHostException | NoRouteToHostException e) {
            throw new CliFault(
                    Exit.UNAVAILABLE, "no coordinator at " + base + "; name it with --coordinator or QF_COORDINATOR");
        } catch (SSLException e) {
            throw new CliFault(
                    Exit.UNAVAILABLE,
                    "TLS with " + base + " failed; name its authority with --coordinator-ca or QF_CA, and use a name"
                            + " that its certificate lists: " + e.getMessage());
        } catch (IOException e) {
            throw new CliFault(Exit.UNAVAILABLE, "the coordinator at " + base + " broke off: " + e.getMessage());
        }
    }
}
