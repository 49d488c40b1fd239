package io.quorumfence.agent.storage;

import io.quorumfence.config.RemoteStorage;
import io.quorumfence.config.StorageSpec;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One running {@code qf-lane}, which does a storage's I/O so that a hang in the kernel cannot hold the agent.
 * {@link #run} blocks for as long as the storage does, which may be for ever: it belongs to the worker's own thread.
 * {@link #close} may be called by any thread. The process ends by itself when this JVM does, for its standard input
 * ends then.
 */
final class WorkerProcess implements StorageLink {
    private static final int ERROR_TEXT_MAX = 300;
    private static final long EXIT_MS = 2_000;
    /** Except on NFS, a file that opens faster is closed after each operation, so that it can be unmounted. */
    private static final long SLOW_OPEN_MS = 10;

    private final StorageSpec storage;
    private final Process process;
    private final DataInputStream answers;
    private final OutputStream requests;
    private long lastOp;

    private WorkerProcess(StorageSpec storage, Process process) {
        this.storage = storage;
        this.process = process;
        answers = new DataInputStream(new BufferedInputStream(process.getInputStream(), 64 * 1024));
        requests = process.getOutputStream();
    }

    /**
     * Starts the process; that it could not take its lock shows in the first {@link #run}.
     *
     * @param writers see {@link StorageLink#open}
     */
    static WorkerProcess start(Path program, Path lock, StorageSpec storage, List<String> writers)
            throws WorkerGoneException {
        List<String> command = new ArrayList<>(
                List.of(program.toString(), "--storage", storage.id().value(), "--lock", lock.toString()));
        if (storage.remote().orElse(null) instanceof RemoteStorage.Rados rados) {
            command.addAll(List.of("--ceph-conf", rados.cephConf(), "--user", rados.user()));
            rados.keyring().ifPresent(keyring -> command.addAll(List.of("--keyring", keyring)));
            command.addAll(List.of("--pool", rados.pool(), "--object", rados.object()));
            command.addAll(List.of("--timeout", Long.toString(rados.timeout().toSeconds())));
            writers.forEach(writer -> command.addAll(List.of("--writer", "writer." + writer)));
        } else {
            command.addAll(List.of("--path", storage.path(), "--keep-open", Long.toString(SLOW_OPEN_MS)));
            storage.mount().ifPresent(mount -> command.addAll(List.of("--mount", mount)));
        }
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        try {
            return new WorkerProcess(storage, builder.start());
        } catch (IOException e) {
            throw new WorkerGoneException("qf-lane cannot be started: " + e.getMessage(), -1);
        }
    }

    @Override
    public long pid() {
        return process.pid();
    }

    /**
     * Carries out one operation.
     *
     * @return the answer; after several parts the first start and the last end, reads joined
     * @throws WorkerGoneException when the process has ended; whether a write landed is unknown
     */
    @Override
    public WorkerReply run(WorkerOp op) throws WorkerGoneException {
        long opId = ++lastOp;
        WorkerOp.Room room = op.room();
        WorkerReply reply = null;
        long startNs = 0;
        for (byte[] request : op.requests(opId)) {
            boolean first = reply == null;
            reply = exchange(opId, request, room);
            startNs = first ? reply.startNs() : startNs;
            if (!reply.ok()) {
                // A later part fails after all writes were done: no step of them is the one that failed.
                int step = first
                        ? reply.failedStep()
                        : op.firstWrite() + op.writes().size();
                return new WorkerReply(opId, reply.error(), step, startNs, reply.endNs(), List.of(), reply.text());
            }
        }
        if (reply == null) {
            throw new IllegalStateException("an operation without a request");
        }
        try {
            return new WorkerReply(opId, 0, 0, startNs, reply.endNs(), room.filled(), reply.text());
        } catch (IOException e) {
            throw gone(e);
        }
    }

    private WorkerReply exchange(long opId, byte[] request, WorkerOp.Room room) throws WorkerGoneException {
        try {
            requests.write(request);
            requests.flush();
            WorkerReply reply = WorkerReply.from(answers, room);
            if (reply.opId() != opId) {
                throw new IOException("an answer to operation " + reply.opId() + " instead of " + opId);
            }
            return reply;
        } catch (IOException e) {
            throw gone(e);
        }
    }

    /** The process ended, or what it says is not to be trusted: it must not go on in either case. */
    private WorkerGoneException gone(IOException cause) {
        try {
            // Its last words are more telling than a broken pipe; it has ended or is about to.
            if (!process.waitFor(EXIT_MS, TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                return new WorkerGoneException("qf-lane gave an invalid answer: " + cause.getMessage(), -1);
            }
            return new WorkerGoneException(lastWords(), process.exitValue());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new WorkerGoneException("interrupted", -1);
        }
    }

    private String lastWords() {
        String said = "";
        try {
            byte[] bytes = process.getErrorStream().readNBytes(ERROR_TEXT_MAX);
            said = new String(bytes, StandardCharsets.UTF_8).strip().replace('\n', ' ');
        } catch (IOException e) {
            said = "its error text cannot be read";
        }
        String prefix = "lane " + storage.id() + ": ";
        String text = said.startsWith(prefix) ? said.substring(prefix.length()) : said;
        return text.isEmpty() ? "qf-lane exited with code " + process.exitValue() : text;
    }

    /**
     * Ends the process at once. One that sits in a system call stays, and with it the lock, until the call returns;
     * nothing new is begun by it.
     */
    @Override
    public void close() {
        process.destroyForcibly();
    }

    /** Waits until the process has left and the lock is free; false after the given time. */
    @Override
    public boolean awaitEnd(long timeoutMs) throws InterruptedException {
        return process.waitFor(timeoutMs, TimeUnit.MILLISECONDS);
    }
}
