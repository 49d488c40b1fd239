package io.quorumfence.agent.vm.survey;

import io.quorumfence.model.recovery.Port;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads the TCP ports on which this host listens, so that no VM is placed where its fixed port is taken. */
public final class Listeners {
    private static final String LISTENING = "0A";

    private Listeners() {}

    public static List<Port> read() throws IOException {
        List<Port> ports = new ArrayList<>();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            if (Files.exists(table)) {
                try (Stream<String> lines = Files.lines(table)) {
                    // The kernel prints listeners first, and a host may have very many connections.
                    for (String[] row : lines.skip(1)
                            .map(line -> line.strip().split(" +", -1))
                            .takeWhile(fields -> fields[3].equals(LISTENING))
                            .toList()) {
                        ports.add(port(row[1]));
                    }
                }
            }
        }
        return ports;
    }

    /** The address is printed as 32-bit words in the processor's byte order. */
    private static Port port(String hex) throws IOException {
        int colon = hex.indexOf(':');
        byte[] address = new byte[colon / 2];
        ByteBuffer words = ByteBuffer.wrap(address).order(ByteOrder.nativeOrder());
        for (int at = 0; at < colon; at += 8) {
            words.putInt(Integer.parseUnsignedInt(hex, at, at + 8, 16));
        }
        return new Port(
                Port.Kind.OTHER,
                InetAddress.getByAddress(address).getHostAddress(),
                Integer.parseInt(hex.substring(colon + 1), 16));
    }
}
