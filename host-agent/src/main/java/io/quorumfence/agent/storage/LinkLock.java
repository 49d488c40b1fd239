package io.quorumfence.agent.storage;

import io.quorumfence.cause.Causes;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** A file lock on tmpfs that keeps two agents of one host from using a storage in etcd at once. Any thread. */
final class LinkLock {
    private final Path file;
    private @Nullable FileChannel channel;
    private boolean released;

    LinkLock(Path file) {
        this.file = file;
    }

    /** Takes the lock at the first call. */
    synchronized void hold() throws WorkerGoneException {
        if (released) {
            throw new WorkerGoneException("the link is closed", -1);
        }
        if (channel == null && !take()) {
            release();
            throw new WorkerGoneException(
                    "the previous qf-lane process still holds the storage", WorkerGoneException.HELD);
        }
    }

    private boolean take() throws WorkerGoneException {
        try {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException heldInThisProcess) {
            return false;
        } catch (IOException e) {
            release();
            throw new WorkerGoneException("the lock " + file + " cannot be taken: " + Causes.of(e), -1);
        }
    }

    synchronized void release() {
        released = true;
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            // The descriptor, and with it the lock, is gone whatever close says.
        }
    }
}
