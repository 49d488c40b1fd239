package io.quorumfence.agent.hook;

import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** Waits for a {@link HookServer}. Its socket file appears before it accepts connections. */
public final class HookSocket {
    private HookSocket() {}

    public static void await(Path run) {
        Await.until("the agent listens", () -> accepts(run.resolve(HookServer.SOCKET)));
    }

    /** Makes the hook look for libvirt's files below the run directory. */
    public static void confineLibvirt(Path run) {
        try {
            Files.createDirectories(run.resolve("etc/libvirt"));
            Files.writeString(run.resolve("hook"), "libvirt-root=" + run + "\n", StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean accepts(Path socket) {
        try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return probe.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    /** Admits every disk. */
    public static final HookDisks ANY_DISKS = new HookDisks() {
        @Override
        public Optional<String> refusal(VmId vm, boolean incoming, Start start) {
            return Optional.empty();
        }

        @Override
        public void released(VmId vm) {}
    };
}
