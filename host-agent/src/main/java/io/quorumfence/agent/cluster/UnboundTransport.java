package io.quorumfence.agent.cluster;

import io.netty.channel.ChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.impl.transports.TransportInternal;
import io.vertx.core.transport.Transport;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/**
 * A Vert.x transport whose servers never listen. A clustered Vert.x always starts a server for its event bus, which has
 * no authentication and buffers messages of any size. The agent does not use the event bus.
 */
final class UnboundTransport extends NioTransport {
    private UnboundTransport() {}

    static Transport create() {
        return new TransportInternal("unbound", true, null, new UnboundTransport());
    }

    @Override
    public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domainSocket) {
        return UnboundChannel::new;
    }

    private static final class UnboundChannel extends NioServerSocketChannel {
        @Override
        protected void doBind(SocketAddress address) {
            // Reports success, and the socket stays unbound.
        }

        @Override
        protected SocketAddress localAddress0() {
            // Vert.x refuses port 0. Nothing connects to this one.
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        }
    }
}
