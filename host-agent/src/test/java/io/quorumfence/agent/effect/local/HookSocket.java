package io.quorumfence.agent.effect.local;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/** Waits for a {@link HookServer}. Its socket file appears before it accepts connections. */
final class HookSocket {
    private HookSocket() {}

    static void await(Path run) {
        Await.until("the agent listens", () -> accepts(run.resolve(HookServer.SOCKET)));
    }

    private static boolean accepts(Path socket) {
        try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return probe.isConnected();
        } catch (IOException e) {
            return false;
        }
    }
}
