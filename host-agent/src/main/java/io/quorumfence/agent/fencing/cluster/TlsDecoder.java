package io.quorumfence.agent.fencing.cluster;

import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.InboundHandler;
import io.quorumfence.model.message.Phrases;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/**
 * The first handler of what a connection receives. It passes on nothing but the decrypted bytes of an admitted peer, so
 * that no stranger can join Hazelcast's cluster or take a fencing lock. Confined to Hazelcast's input thread.
 */
final class TlsDecoder extends InboundHandler<ByteBuffer, ByteBuffer> {
    private final TlsConnection connection;
    /** Decrypted and not yet passed on: the next handler's buffer may be as small as three bytes. */
    private final ByteBuffer plain;

    TlsDecoder(TlsConnection connection) {
        this.connection = connection;
        plain = ByteBuffer.allocate(connection.engine().getSession().getApplicationBufferSize())
                .flip();
    }

    @Override
    public void handlerAdded() {
        initSrcBuffer(connection.engine().getSession().getPacketBufferSize());
    }

    @Override
    public HandlerStatus onRead() throws IOException {
        src.flip();
        try {
            if (!connection.isAdmitted()) {
                connection.handshake(src, plain.duplicate().clear());
            }
            if (connection.isAdmitted()) {
                return decrypt();
            }
            // A record that is larger than the buffer would keep the socket readable, and this thread busy.
            return connection.isRefused() || isFull() ? HandlerStatus.BLOCKED : HandlerStatus.CLEAN;
        } finally {
            src.compact();
        }
    }

    private HandlerStatus decrypt() throws SSLException {
        while (true) {
            int count = Math.min(plain.remaining(), dst.remaining());
            dst.put(plain.slice(plain.position(), count));
            plain.position(plain.position() + count);
            if (plain.hasRemaining()) {
                return HandlerStatus.DIRTY;
            }
            SSLEngineResult result = connection.engine().unwrap(src, plain.clear());
            plain.flip();
            if (result.getStatus() == SSLEngineResult.Status.BUFFER_UNDERFLOW && !isFull()) {
                return HandlerStatus.CLEAN;
            }
            TlsConnection.requireOk(result);
            if (plain.hasRemaining()) {
                connection.heard();
            } else if (result.bytesConsumed() == 0) {
                throw new SSLException("TLS makes no progress: " + Phrases.words(result.getHandshakeStatus()));
            }
        }
    }

    private boolean isFull() {
        return src.remaining() == src.capacity();
    }

    /** Hazelcast logs a stack trace for every error but the end of the stream, and a stranger could fill the log. */
    @Override
    public void interceptError(Throwable error) throws EOFException {
        if (!connection.isHeard() && error instanceof Exception) {
            throw new EOFException(error.toString());
        }
    }
}
