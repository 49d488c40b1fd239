package io.quorumfence.testkit;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Serialises tests across JVMs. The fence helper and the hook scan every process of the machine, and take another
 * test's qemu without arguments for any VM. JVMs that run in PID namespaces of their own do not wait for each other.
 */
public final class ProcessTableLock {
    private ProcessTableLock() {}

    /** Waits for the lock; closing the result releases it. */
    public static Closeable acquire() throws IOException {
        if (System.getenv("QF_TEST_OWN_PROCESSES") != null) {
            return () -> {};
        }
        FileChannel channel = FileChannel.open(
                Path.of(
                        System.getProperty("java.io.tmpdir"),
                        "quorumfence-processes-" + System.getProperty("user.name")),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        channel.lock();
        return channel;
    }
}
