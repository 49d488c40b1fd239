package io.quorumfence.agent.peer.datagram;

import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.CellId;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.wire.MacKeys;

/** Encodes datagrams in the real wire format. One event loop uses it, because its MAC is not thread-safe. */
public final class WireDatagrams implements DatagramFormat {
    private final io.quorumfence.wire.DatagramCodec codec;

    public WireDatagrams(MacKeys keys, CellId cell) {
        codec = new io.quorumfence.wire.DatagramCodec(keys, cell);
    }

    @Override
    public byte[] encode(AckRequest request) {
        return codec.encode(request);
    }

    @Override
    public byte[] encode(Ack ack) {
        return codec.encode(ack);
    }

    @Override
    public byte[] encode(PeerMessage message) {
        return codec.encode(message);
    }

    @Override
    public Incoming decode(byte[] bytes) {
        io.quorumfence.wire.DatagramCodec.Datagram datagram = codec.decode(bytes);
        if (datagram instanceof io.quorumfence.wire.DatagramCodec.Request r) {
            return new Incoming.Request(r.request());
        } else if (datagram instanceof io.quorumfence.wire.DatagramCodec.Answer a) {
            return new Incoming.Answer(a.ack());
        } else if (datagram instanceof io.quorumfence.wire.DatagramCodec.Message m) {
            return new Incoming.Message(m.message());
        }
        return new Incoming.Unusable(cause(((io.quorumfence.wire.DatagramCodec.Refused) datagram).cause()));
    }

    private static DropCause cause(io.quorumfence.wire.DatagramCodec.Cause cause) {
        return switch (cause) {
            case MALFORMED -> DropCause.MALFORMED;
            case VERSION -> DropCause.VERSION;
            case KEY -> DropCause.MAC;
            case CELL -> DropCause.CELL;
        };
    }
}
