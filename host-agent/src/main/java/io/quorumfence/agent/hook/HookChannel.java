package io.quorumfence.agent.hook;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/** Reads and writes one connection from {@code qf-hook}. Every call blocks until it is done or the channel closes. */
record HookChannel(SocketChannel call) implements HookDisks.Start {
    private static final int XML_MAX = 1 << 20;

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

    @Override
    public String xml() throws IOException {
        return fetch("send");
    }

    @Override
    public String resolve(String path) throws IOException {
        boolean fitsALine =
                !path.contains("\n") && path.getBytes(StandardCharsets.UTF_8).length <= HookLine.DETAIL_BYTES;
        return fitsALine ? fetch("resolve " + path) : "";
    }

    /** The hook ends its text with a zero. */
    private String fetch(String request) throws IOException {
        write(call, request + "\n");
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        ByteBuffer block = ByteBuffer.allocate(8_192);
        while (text.size() < XML_MAX && call.read(block.clear()) > 0) {
            boolean isLast = block.get(block.position() - 1) == 0;
            text.write(block.array(), 0, block.position() - (isLast ? 1 : 0));
            if (isLast) {
                return text.toString(StandardCharsets.UTF_8);
            }
        }
        throw new IOException("the hook did not finish its answer");
    }
}
