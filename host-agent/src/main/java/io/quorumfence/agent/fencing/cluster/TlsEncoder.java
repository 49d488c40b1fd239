package io.quorumfence.agent.fencing.cluster;

import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.OutboundHandler;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLException;

/**
 * The last handler of what a Hazelcast connection sends, which encrypts it. It holds everything back until the peer is
 * admitted, so that only hosts of the cell get the cluster's data. Confined to Hazelcast's output thread.
 */
final class TlsEncoder extends OutboundHandler<ByteBuffer, ByteBuffer> {
    private final TlsConnection connection;

    TlsEncoder(TlsConnection connection) {
        this.connection = connection;
    }

    @Override
    public void handlerAdded() {
        initDstBuffer(connection.engine().getSession().getPacketBufferSize());
    }

    /** Encrypts one record when the last one has been sent. */
    @Override
    public HandlerStatus onWrite() throws SSLException {
        if (!connection.isAdmitted()) {
            return HandlerStatus.BLOCKED;
        }
        if (src.hasRemaining() && !dst.hasRemaining()) {
            try {
                TlsConnection.requireOk(connection.engine().wrap(src, dst.clear()));
            } finally {
                dst.flip();
            }
        }
        return src.hasRemaining() ? HandlerStatus.DIRTY : HandlerStatus.CLEAN;
    }
}
