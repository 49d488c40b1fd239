package io.quorumfence.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Loopback ports for servers that a test starts later, or stops and starts again. The ports lie below Linux's ephemeral
 * range, so the kernel does not give them to another socket in the meantime.
 */
public final class Ports {
    private static final int FIRST_EPHEMERAL = 32_768;

    /** A JVM reserves a port by locking the byte at that offset. */
    private static final FileChannel RESERVATIONS = openReservations();

    private static int next = 20_000;

    private Ports() {}

    /** Returns a free port that no other test gets while this JVM runs. */
    public static synchronized int reserve() {
        try {
            while (next < FIRST_EPHEMERAL) {
                int port = next++;
                if (RESERVATIONS.tryLock(port, 1, false) != null && isFree(port)) {
                    return port;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        throw new IllegalStateException("the tests have reserved every port below " + FIRST_EPHEMERAL);
    }

    /** Whether a TCP server can listen on the port now. */
    public static boolean isFree(int port) {
        // The probe binds but does not listen, so a client of a stopped server is still refused.
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (BindException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static FileChannel openReservations() {
        Path file =
                Path.of(System.getProperty("java.io.tmpdir"), "quorumfence-ports-" + System.getProperty("user.name"));
        try {
            return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until a server of the test accepts connections. */
    public static void awaitListener(String address, int port) throws IOException, InterruptedException {
        for (int left = 6_000; ; left--) {
            try {
                new Socket(address, port).close();
                return;
            } catch (ConnectException refused) {
                if (left == 0) {
                    throw refused;
                }
                Thread.sleep(10);
            }
        }
    }
}
