package io.quorumfence.agent.fencing.cluster;

import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.server.ServerConnection;
import io.quorumfence.agent.peer.MemberTls;
import io.quorumfence.model.message.Phrases;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/**
 * The TLS state of one Hazelcast connection, which lets only hosts of the cell reach the fencing locks. Hazelcast's
 * input thread runs the handshake and decrypts; once the peer is admitted, its output thread encrypts. An
 * {@link SSLEngine} allows both at once.
 */
final class TlsConnection {
    static final byte GREETING = 'T';

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final Channel channel;
    private final SSLEngine engine;
    private final MemberTls tls;
    private final RefusalLog refusals;
    private boolean begun;
    private boolean refused;
    private volatile boolean admitted;
    private volatile boolean heard;

    TlsConnection(Channel channel, SSLEngine engine, MemberTls tls, RefusalLog refusals) {
        this.channel = channel;
        this.engine = engine;
        this.tls = tls;
        this.refusals = refusals;
    }

    SSLEngine engine() {
        return engine;
    }

    /** Whether the peer has proven that it is a host of the cell. */
    boolean isAdmitted() {
        return admitted;
    }

    /** Whether the peer has sent data, and so has admitted this host too. */
    boolean isHeard() {
        return heard;
    }

    void heard() {
        heard = true;
    }

    boolean isRefused() {
        return refused;
    }

    /**
     * Takes the handshake as far as the received bytes allow. After a failed handshake the connection stays open until
     * its deadline, so that the peer does not try again at once.
     *
     * @param scratch has room for one record; a handshake leaves nothing in it
     */
    void handshake(ByteBuffer received, ByteBuffer scratch) throws IOException {
        try {
            if (!refused && isComplete(received, scratch)) {
                tls.requireMember(engine.getSession());
                admitted = true;
                channel.outboundPipeline().wakeup();
            }
        } catch (SSLException e) {
            refused = true;
            refusals.refused(channel.socket().getInetAddress(), String.valueOf(e.getMessage()));
        }
    }

    private boolean isComplete(ByteBuffer received, ByteBuffer scratch) throws IOException {
        if (!begun) {
            if (!engine.getUseClientMode() && !isGreeted(received)) {
                return false;
            }
            begun = true;
            engine.beginHandshake();
        }
        while (true) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> engine.getDelegatedTask().run();
                case NEED_WRAP -> send();
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                    SSLEngineResult result = engine.unwrap(received, scratch);
                    if (result.getStatus() == SSLEngineResult.Status.BUFFER_UNDERFLOW) {
                        return false;
                    }
                    requireOk(result);
                }
                case FINISHED, NOT_HANDSHAKING -> {
                    return true;
                }
            }
        }
    }

    /** Echoes the greeting if it has arrived. */
    private boolean isGreeted(ByteBuffer received) throws IOException {
        if (!received.hasRemaining()) {
            return false;
        }
        if (received.get() != GREETING) {
            throw new SSLException("it does not use TLS, like an agent of an older release");
        }
        write(ByteBuffer.wrap(new byte[] {GREETING}));
        return true;
    }

    private void send() throws IOException {
        ByteBuffer record = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        requireOk(engine.wrap(NOTHING, record));
        write(record.flip());
    }

    /** Past the output thread, which has nothing to send yet. A handshake fits into the socket's empty buffer. */
    private void write(ByteBuffer bytes) throws IOException {
        channel.socket().getChannel().write(bytes);
        if (bytes.hasRemaining()) {
            throw new SSLException("it does not read the handshake");
        }
    }

    static void requireOk(SSLEngineResult result) throws SSLException {
        if (result.getStatus() != SSLEngineResult.Status.OK) {
            throw new SSLException("TLS ended with " + Phrases.words(result.getStatus()));
        }
    }

    /** Returns whether the connection has failed. Any thread. */
    boolean closeUnlessHeard() {
        if (heard) {
            return false;
        }
        ServerConnection connection = (ServerConnection) channel.attributeMap().get(ServerConnection.class);
        Objects.requireNonNull(connection).close("no data of a host in time", null);
        return true;
    }
}
