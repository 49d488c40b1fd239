package io.quorumfence.agent.peer;

import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Tests whether full-sized packets pass to a peer's agent and back. Heartbeats and TCP handshakes are small, so they
 * pass a wrong MTU. The test uses TCP, as feeds and migrations do. Internal; any thread but an event loop.
 */
public final class PathProbe {
    public static final AgentEndpoint<Padding, Padding> ECHO =
            AgentEndpoint.forMembers("/v1/peer/echo", Padding.class, Padding.class);

    /** Longer than a jumbo frame. */
    private static final Padding PADDING = new Padding("x".repeat(10_000));

    private static final long PROMPT_MS = 1_000;

    /** Outlasts one lost packet on a link that migrations fill. */
    private static final int CONNECT_MS = 2_500;

    /** Shorter than the time after which the peer ends a TLS handshake. */
    private static final long ECHO_MS = 4_000;

    /** So many seldom pass promptly on a network that loses packets of every size. */
    private static final int SMALL_EXCHANGES = 4;

    /** The body of the request and of its answer. */
    public record Padding(String text) {}

    /** What one test has shown. */
    public enum Verdict {
        WORKS,
        /** The agent answered small packets promptly, while the large ones got no answer. */
        LOSES_LARGE_PACKETS,
        UNREACHABLE,
        /** The host takes connections, but its agent is busy or refuses the call. */
        UNKNOWN
    }

    private final PeerClient client;
    private final int port;

    public PathProbe(Vertx vertx, PeerSettings peers) {
        client = peers.client(vertx, Duration.ofMillis(2 * ECHO_MS));
        port = peers.port();
    }

    /** Blocks for a few seconds at most. */
    public Verdict test(HostId peer, String address) {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ECHO_MS);
        Future<?> echo = client.request(HttpMethod.POST, peer, address, ECHO.path(), Duration.ofMillis(2 * ECHO_MS))
                .sendJson(Messages.toMap(PADDING))
                .toCompletionStage()
                .toCompletableFuture();
        if (arrives(echo, TimeUnit.MILLISECONDS.toNanos(PROMPT_MS))) {
            return Verdict.WORKS;
        }
        Verdict small = testSmall(address);
        if (arrives(echo, endNs - System.nanoTime())) {
            return Verdict.WORKS;
        }
        if (small != Verdict.WORKS) {
            return small;
        }
        return echo.isDone() ? Verdict.UNKNOWN : Verdict.LOSES_LARGE_PACKETS;
    }

    /** The peer's event loop, and not only its kernel, closes a connection that sends nothing. */
    private Verdict testSmall(String address) {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PROMPT_MS);
        Verdict failure = Verdict.UNREACHABLE;
        for (int i = 0; i < SMALL_EXCHANGES; i++) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, port), CONNECT_MS);
                failure = Verdict.UNKNOWN;
                socket.setSoTimeout((int) PROMPT_MS);
                socket.shutdownOutput();
                socket.getInputStream().readNBytes(100);
            } catch (IOException e) {
                return failure;
            }
            if (System.nanoTime() - endNs > 0) {
                return failure;
            }
        }
        return Verdict.WORKS;
    }

    private static boolean arrives(Future<?> echo, long limitNs) {
        try {
            echo.get(limitNs, TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
