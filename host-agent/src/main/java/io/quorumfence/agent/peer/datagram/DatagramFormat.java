package io.quorumfence.agent.peer.datagram;

import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.PeerMessage;

/** Turns the datagrams between hosts into bytes with a keyed MAC, and back. Pure, any thread, never blocks. */
public interface DatagramFormat {
    byte[] encode(AckRequest request);

    byte[] encode(Ack ack);

    /** No bytes from a codec that has no form for it; nothing is sent then. */
    default byte[] encode(PeerMessage message) {
        return new byte[0];
    }

    /** Decodes and verifies; whatever the bytes are, it answers and does not throw. */
    Incoming decode(byte[] bytes);

    /** What arrived. */
    sealed interface Incoming {
        record Request(AckRequest request) implements Incoming {}

        record Answer(Ack ack) implements Incoming {}

        record Message(PeerMessage message) implements Incoming {}

        /** Not to be used; proves nothing about the host it names. */
        record Unusable(DropCause cause) implements Incoming {}
    }
}
