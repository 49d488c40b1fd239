package io.quorumfence.agent.fencing.cluster;

import com.hazelcast.cluster.Address;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.ChannelInitializer;
import com.hazelcast.internal.networking.Networking;
import com.hazelcast.internal.networking.nio.NioNetworking;
import com.hazelcast.internal.server.Server;
import com.hazelcast.internal.server.tcp.LocalAddressRegistry;
import com.hazelcast.internal.server.tcp.ServerSocketRegistry;
import com.hazelcast.internal.server.tcp.TcpServer;
import com.hazelcast.internal.server.tcp.TcpServerConnectionChannelErrorHandler;
import com.hazelcast.internal.server.tcp.TcpServerContext;
import com.hazelcast.spi.properties.ClusterProperty;
import io.quorumfence.agent.peer.MemberTls;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import javax.net.ssl.SSLContext;

/**
 * Builds a Hazelcast member whose every connection runs through the agents' mutual TLS, which Hazelcast's open edition
 * lacks. It uses Hazelcast's internal classes, so a new version of Hazelcast must pass {@code ClusterTlsTest}.
 *
 * <p>Before the handshake, the connecting side sends one byte and waits for its echo. A member without TLS waits for
 * three bytes, so it sees only a connection that closes, and logs no protocol error. When such a member connects, it
 * gets no byte at all: only then does it take the address for unreachable, and form a cluster of its own.
 */
final class TlsNodeContext extends DefaultNodeContext {
    /** By this time a connection must have carried data of a host. */
    private static final long HANDSHAKE_MS = 5_000;

    /** With {@link #HANDSHAKE_MS}, this bounds unauthenticated connections to 500. The kernel holds the others. */
    private static final long ACCEPT_GAP_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int GREETING_WAIT_MS = 2_000;

    private final MemberTls tls;
    private final SSLContext context;
    private final RefusalLog refusals = new RefusalLog(System::nanoTime);

    /** Reads the TLS files. */
    TlsNodeContext(MemberTls tls) throws GeneralSecurityException {
        this.tls = tls;
        context = tls.context();
    }

    @Override
    public Server createServer(Node node, ServerSocketRegistry registry, LocalAddressRegistry addresses) {
        TcpServerContext server = new Greeting(node);
        Function<EndpointQualifier, ChannelInitializer> plain =
                node.getNodeExtension().createChannelInitializerFn(server);
        return new TcpServer(
                node.getConfig(),
                server,
                registry,
                addresses,
                node.nodeEngine.getMetricsRegistry(),
                networking(node),
                endpoint -> channel -> secure(channel, plain.apply(endpoint), node, server));
    }

    /** Hazelcast's own handlers go between the two of TLS, so that none of them touches the socket. */
    private void secure(Channel channel, ChannelInitializer plain, Node node, TcpServerContext server)
            throws Exception {
        TlsConnection connection =
                new TlsConnection(channel, MemberTls.engine(context, channel.isClientMode()), tls, refusals);
        channel.inboundPipeline().addLast(new TlsDecoder(connection));
        plain.initChannel(channel);
        channel.outboundPipeline().addLast(new TlsEncoder(connection));
        Runnable deadline = () -> {
            // A joining member waits for every address that it has not seen fail.
            if (connection.closeUnlessHeard() && channel.attributeMap().get(Address.class) instanceof Address peer) {
                server.onFailedConnection(peer);
            }
        };
        var unused = node.nodeEngine.getExecutionService().schedule(deadline, HANDSHAKE_MS, TimeUnit.MILLISECONDS);
    }

    private static Networking networking(Node node) {
        return new NioNetworking(new NioNetworking.Context()
                .loggingService(node.loggingService)
                .metricsRegistry(node.nodeEngine.getMetricsRegistry())
                .threadNamePrefix(node.hazelcastInstance.getName())
                .errorHandler(new TcpServerConnectionChannelErrorHandler(
                        node.getLogger(TcpServerConnectionChannelErrorHandler.class)))
                .inputThreadCount(1)
                .outputThreadCount(1)
                .balancerIntervalSeconds(node.getProperties().getInteger(ClusterProperty.IO_BALANCER_INTERVAL_SECONDS))
                .concurrencyDetection(node.nodeEngine.getConcurrencyDetection()));
    }

    /** Runs on Hazelcast's accepting thread, or on the thread that has just connected. */
    private static final class Greeting extends TcpServerContext {
        Greeting(Node node) {
            super(node, node.nodeEngine);
        }

        @Override
        public void interceptSocket(EndpointQualifier endpoint, Socket socket, boolean accepted) throws IOException {
            super.interceptSocket(endpoint, socket, accepted);
            // Hazelcast's default ends a connection with a reset, for which the other member logs a stack trace.
            socket.setSoLinger(false, 0);
            if (accepted) {
                LockSupport.parkNanos(ACCEPT_GAP_NS);
                return;
            }
            socket.getOutputStream().write(TlsConnection.GREETING);
            socket.setSoTimeout(GREETING_WAIT_MS);
            if (socket.getInputStream().read() != TlsConnection.GREETING) {
                throw new IOException("the other member does not use TLS");
            }
        }
    }
}
