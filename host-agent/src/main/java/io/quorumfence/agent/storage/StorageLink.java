package io.quorumfence.agent.storage;

import io.quorumfence.config.RemoteStorage;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.wire.Layout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The way to one quorum storage of any kind. {@link #run} blocks for as long as the storage does and belongs to one
 * thread; any thread may close the link. Every kind keeps this contract:
 *
 * <ul>
 *   <li>A write that was answered is durable, and every later read on any host returns it.
 *   <li>The reads of an operation begin after its writes, and nothing is written under another header than expected.
 *   <li>Of two links with the same lock, only one works.
 *   <li>A write that failed may land later. On a service it never replaces a later write of the same writer. A file or
 *       device cannot promise that, but there it hits one copy only, which {@link OwnSlot} survives.
 * </ul>
 */
interface StorageLink extends AutoCloseable {
    /** The writer of the commands that an operator runs. No host has this name. */
    String OPERATOR = "_operator";

    /**
     * Makes the link for the storage's kind; it connects with its first operation.
     *
     * @param program the {@code qf-lane} executable
     * @param writers whose earlier writes must not land once this link has been used; none for a link that only reads
     * @param clockNs CLOCK_MONOTONIC_RAW, where the times of the answers matter
     */
    static StorageLink open(Path program, Path lock, StorageSpec storage, List<String> writers, LongSupplier clockNs)
            throws WorkerGoneException {
        return storage.remote().orElse(null) instanceof RemoteStorage.Etcd etcd
                ? new EtcdLink(etcd, lock, writers, clockNs)
                : WorkerProcess.start(program, lock, storage, writers);
    }

    /**
     * Carries out one operation. One without steps checks that the storage can be written, and changes no block.
     *
     * @throws WorkerGoneException when the link has ended or its lock is held; whether a write landed is unknown
     */
    WorkerReply run(WorkerOp op) throws WorkerGoneException;

    /** Reads one range; empty when the storage answers with an error. */
    default Optional<ByteBuffer> read(Layout.Range range) throws WorkerGoneException {
        WorkerReply reply = run(WorkerOp.read(range));
        return reply.ok() ? Optional.of(reply.reads().get(0)) : Optional.empty();
    }

    /** The process that talks to the storage. */
    long pid();

    /** Returns at once; no write is begun afterwards. */
    @Override
    void close();

    /** Waits until the lock of a closed link is free; false after the given time. */
    boolean awaitEnd(long timeoutMs) throws InterruptedException;
}
