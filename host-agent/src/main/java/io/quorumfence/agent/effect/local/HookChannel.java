package io.quorumfence.agent.effect.local;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/** Reads and writes one connection from {@code qf-hook}. Every call blocks until it is done or the channel closes. */
final class HookChannel {
    private static final int XML_MAX = 1 << 20;

    private HookChannel() {}

    static String read(SocketChannel call) throws IOException {
        ByteBuffer line = ByteBuffer.allocate(HookLine.MAX);
        while (line.hasRemaining() && call.read(line) >= 0) {
            int size = line.position();
            if (size > 0 && line.get(size - 1) == '\n') {
                return new String(line.array(), 0, size - 1, StandardCharsets.ISO_8859_1);
            }
        }
        throw new IOException("no line of at most " + HookLine.MAX + " bytes");
    }

    static void write(SocketChannel call, String line) throws IOException {
        byte[] text = line.getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.wrap(text);
        while (bytes.hasRemaining()) {
            call.write(bytes);
        }
    }

    static String fetchXml(SocketChannel call) throws IOException {
        write(call, HookLine.SEND);
        return new String(Channels.newInputStream(call).readNBytes(XML_MAX), StandardCharsets.UTF_8);
    }
}
