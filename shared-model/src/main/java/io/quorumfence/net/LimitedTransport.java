package io.quorumfence.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.InternetProtocolFamily;
import io.vertx.core.transport.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Vert.x's usual transport, with a {@link ConnectionLimit} for all servers of one Vert.x together. Only a transport
 * sees a connection before its TLS handshake.
 */
public final class LimitedTransport implements Transport {
    /** A cloud may wait on one connection for each VM of a failed host. */
    public static final int CONNECTIONS = 4_096;

    private final Channels channels;

    LimitedTransport(int connections) {
        channels = new Channels(Transport.NIO.implementation(), new ConnectionLimit(connections));
    }

    public static Transport create() {
        return new LimitedTransport(CONNECTIONS);
    }

    @Override
    public String name() {
        return Transport.NIO.name();
    }

    @Override
    public boolean available() {
        return true;
    }

    @Override
    public @Nullable Throwable unavailabilityCause() {
        return null;
    }

    @Override
    public io.vertx.core.spi.transport.Transport implementation() {
        return channels;
    }

    private record Channels(io.vertx.core.spi.transport.Transport nio, ConnectionLimit limit)
            implements io.vertx.core.spi.transport.Transport {
        @Override
        public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domainSocket) {
            return () -> {
                ServerChannel listener = nio.serverChannelFactory(domainSocket).newChannel();
                listener.pipeline().addFirst(limit);
                return listener;
            };
        }

        @Override
        public ChannelFactory<? extends Channel> channelFactory(boolean domainSocket) {
            return nio.channelFactory(domainSocket);
        }

        @Override
        public IoHandlerFactory ioHandlerFactory() {
            return nio.ioHandlerFactory();
        }

        @Override
        @SuppressWarnings("deprecation") // Vert.x's interface names the type.
        public DatagramChannel datagramChannel(InternetProtocolFamily family) {
            return nio.datagramChannel(family);
        }

        @Override
        public ChannelFactory<? extends DatagramChannel> datagramChannelFactory() {
            return nio.datagramChannelFactory();
        }
    }
}
