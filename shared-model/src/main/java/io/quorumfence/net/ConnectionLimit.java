package io.quorumfence.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Limits the connections that servers accept, including those that have not finished their TLS handshake.
 *
 * <p>A new connection is never refused, because idle clients could then lock the peers out. Instead, the address that
 * holds the most connections loses the one that has been silent for longest. Any thread.
 */
@ChannelHandler.Sharable
final class ConnectionLimit extends ChannelInboundHandlerAdapter {
    private final int limit;
    private final Map<InetAddress, Set<Accepted>> byAddress = new HashMap<>();
    private int count;

    ConnectionLimit(int limit) {
        this.limit = limit;
    }

    /** A listening channel reads the connections that it accepts. */
    @Override
    public void channelRead(ChannelHandlerContext listener, Object message) {
        if (message instanceof Channel channel && channel.remoteAddress() instanceof InetSocketAddress remote) {
            Accepted accepted = new Accepted(channel, remote.getAddress());
            channel.pipeline().addFirst(accepted);
            admit(accepted).ifPresent(Accepted::close);
        }
        listener.fireChannelRead(message);
    }

    /** Returns the connection that has to make room. */
    private synchronized Optional<Accepted> admit(Accepted accepted) {
        Optional<Accepted> evicted = count < limit
                ? Optional.empty()
                : byAddress.values().stream()
                        .max(Comparator.comparingInt(Set::size))
                        .flatMap(most -> most.stream().min(Comparator.comparingLong(one -> one.usedNs)));
        evicted.ifPresent(this::forget);
        byAddress.computeIfAbsent(accepted.address, any -> new HashSet<>()).add(accepted);
        count++;
        return evicted;
    }

    private synchronized void forget(Accepted accepted) {
        Set<Accepted> same = byAddress.get(accepted.address);
        if (same != null && same.remove(accepted)) {
            count--;
            if (same.isEmpty()) {
                byAddress.remove(accepted.address);
            }
        }
    }

    /** One connection, and when bytes last passed on it. */
    private final class Accepted extends ChannelDuplexHandler {
        private final Channel channel;
        private final InetAddress address;
        private volatile long usedNs = System.nanoTime();
        private volatile boolean isEvicted;

        Accepted(Channel channel, InetAddress address) {
            this.channel = channel;
            this.address = address;
        }

        /** A channel can be closed only once its event loop has it. */
        void close() {
            isEvicted = true;
            if (channel.isRegistered()) {
                var unused = channel.close();
            }
        }

        @Override
        public void channelRegistered(ChannelHandlerContext context) {
            context.fireChannelRegistered();
            if (isEvicted) {
                close();
            }
        }

        @Override
        public void channelUnregistered(ChannelHandlerContext context) {
            forget(this);
            context.fireChannelUnregistered();
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            usedNs = System.nanoTime();
            context.fireChannelRead(bytes);
        }

        @Override
        public void write(ChannelHandlerContext context, Object bytes, ChannelPromise written) {
            usedNs = System.nanoTime();
            var unused = context.write(bytes, written);
        }
    }
}
