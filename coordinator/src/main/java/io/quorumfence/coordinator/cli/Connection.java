package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.cli.CoordinatorClient.Answer;
import io.quorumfence.coordinator.protocol.IntentState;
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
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * HTTP with one coordinator. Blocks; every failure is one line. Uses {@link HttpURLConnection} and Jackson's streaming
 * parser because they load in a fraction of the time of their larger counterparts.
 */
final class Connection {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);

    static {
        // The JDK would otherwise send a POST again after a broken connection.
        System.setProperty("sun.net.http.retryPost", "false");
    }

    private final URI base;
    private final @Nullable SSLSocketFactory tls;
    private final Optional<String> token;

    Connection(URI base, Credentials credentials) {
        this.base = base;
        token = credentials.token(base);
        tls = "https".equals(base.getScheme()) ? credentials.tls(base).getSocketFactory() : null;
        if (tls != null) {
            // Each call begins with the default, and the JDK's own would first read all the system's authorities.
            HttpsURLConnection.setDefaultSSLSocketFactory(tls);
        }
    }

    /** Has the JDK set TLS up, by making a first message that goes nowhere. That takes as long as the parsing. */
    static void warmUp() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[0], null);
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(true);
            engine.wrap(
                    ByteBuffer.allocate(0),
                    ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
            // The check of a host name asks it whether the authority is a public one, for which it parses them all.
            Class.forName("sun.security.util.AnchorCertificates");
        } catch (ClassNotFoundException | GeneralSecurityException | SSLException e) {
            // Only time is lost: a command that needs TLS sets it up itself, and reports what fails.
        }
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
                return new Answer(status, body, call.getHeaderField(IntentState.HEADER));
            }
            throw new DecodeException("not an object");
        }
    }

    Answer send(String method, String path, @Nullable String body, Duration limit) {
        String doubt = "";
        try {
            HttpURLConnection call = open(method, path, limit);
            if (body != null) {
                call.setRequestProperty("Content-Type", "application/json");
                call.setDoOutput(true);
            }
            call.connect();
            doubt = method.equals("GET") ? "" : "; it may have made the change, so check before you repeat it";
            if (body != null) {
                call.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            }
            return answer(call);
        } catch (DecodeException e) {
            throw new CliFault(Exit.SOFTWARE, base + " answered something that is not JSON; is it a coordinator?");
        } catch (IOException e) {
            throw new CliFault(Exit.UNAVAILABLE, describe(e) + doubt);
        }
    }

    private String describe(IOException failure) {
        if (failure instanceof SocketTimeoutException) {
            return "the coordinator at " + base + " gave no answer in time";
        }
        if (failure instanceof ConnectException
                || failure instanceof UnknownHostException
                || failure instanceof NoRouteToHostException) {
            return "no coordinator at " + base;
        }
        if (failure instanceof SSLException
                && String.valueOf(failure.getMessage()).contains("validity check")) {
            return "the certificate of " + base + " has expired or is not valid yet, by this machine's clock";
        }
        if (failure instanceof SSLException) {
            return "TLS with " + base + " failed; name its authority with --coordinator-ca or QF_CA, and use a name"
                    + " that its certificate lists: "
                    + String.valueOf(failure.getMessage()).replaceFirst(".*Exception: ", "");
        }
        return "the coordinator at " + base + " broke off: " + failure.getMessage();
    }
}
