package io.quorumfence.agent.fencing.ssh;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.config.SshTarget;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;

/** Tries whether a silent host's SSH port is open, so that no proof waits for SSH in vain. Thread-safe. */
final class SshPorts {
    private static final int AT_ONCE = 24;
    private final ExecutorService threads = Threads.refusing("ssh-probe", AT_ONCE);

    /**
     * Returns at once, and sends no data. Completes with true if every address has refused the connection or has not
     * answered.
     */
    CompletableFuture<Boolean> areClosed(SshTarget target, Duration timeout) {
        try {
            return target.addresses().stream()
                    .map(address ->
                            CompletableFuture.supplyAsync(() -> isClosed(address, target.port(), timeout), threads))
                    .reduce(
                            CompletableFuture.completedFuture(true),
                            (all, one) -> all.thenCombine(one, Boolean::logicalAnd))
                    .exceptionally(failure -> false);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(false);
        }
    }

    private static boolean isClosed(String address, int port, Duration timeout) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(address, port), (int) timeout.toMillis());
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    void close() {
        threads.shutdownNow();
    }
}
