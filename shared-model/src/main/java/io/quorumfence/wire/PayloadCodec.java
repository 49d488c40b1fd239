package io.quorumfence.wire;

/** Encodes one kind of value, such as a beat, so that {@link StorageBlocks} can store all kinds alike. Stateless. */
interface PayloadCodec<T> {
    void write(Payload.Writer to, T value);

    /** @throws MalformedException or IllegalArgumentException when the bytes are no such value */
    T read(Payload.Reader from);
}
