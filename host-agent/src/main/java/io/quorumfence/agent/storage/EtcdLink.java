package io.quorumfence.agent.storage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.config.RemoteStorage;
import io.quorumfence.wire.Layout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A quorum storage in etcd: an operation is one transaction, or several in a row if it is large. Sockets never hold a
 * process in the kernel, so this kind needs no process of its own.
 *
 * <p>A transaction that timed out may still be committed. So each write is conditional on a random token under the
 * writer's key, and the link replaces the token before its first operation and after every failure.
 */
final class EtcdLink implements StorageLink {
    /** Writes between two compactions: about five minutes of beats. */
    static final int COMPACT_EVERY = 300;

    /** etcd takes 128 by default. */
    private static final int STEPS_MAX = 100;

    private static final int IO_ERROR = 5;
    private static final Logger LOG = LoggerFactory.getLogger(EtcdLink.class);

    private final RemoteStorage.Etcd etcd;
    private final EtcdClient client;
    private final EtcdKeys keys;
    private final List<String> writers;
    private final LongSupplier clockNs;
    private final LinkLock lock;

    /** Empty while none is known to be in force. */
    private byte[] token = {};
    /** Whether a write of the current operation has landed, or may. */
    private boolean written;

    private long writes;
    private long revision;
    private long compactTo;

    EtcdLink(RemoteStorage.Etcd etcd, Path lock, List<String> writers, LongSupplier clockNs) {
        this.etcd = etcd;
        this.writers = List.copyOf(writers);
        this.clockNs = clockNs;
        this.lock = new LinkLock(lock);
        client = new EtcdClient(etcd);
        keys = new EtcdKeys(etcd.prefix());
    }

    /** Tries every member twice. Repeating is safe: each attempt has a new token and writes the same bytes. */
    @Override
    public WorkerReply run(WorkerOp op) throws WorkerGoneException {
        lock.hold();
        if (etcd.compact() && !op.writes().isEmpty() && ++writes % COMPACT_EVERY == 0) {
            compact();
        }
        long startNs = clockNs.getAsLong();
        written = false;
        Set<String> errors = new TreeSet<>();
        for (int attempt = 0; attempt < 2 * etcd.endpoints().size(); attempt++) {
            try {
                return attempt(op)
                        .map(reads -> new WorkerReply(0, 0, 0, startNs, clockNs.getAsLong(), reads, ""))
                        .orElseGet(() -> failed(WorkerReply.DIFFERS, startNs, "the storage's header has changed"));
            } catch (IOException e) {
                token = new byte[0];
                errors.add(String.valueOf(e.getMessage()));
            }
        }
        return failed(IO_ERROR, startNs, String.join("; ", errors));
    }

    private WorkerReply failed(int error, long startNs, String why) {
        return new WorkerReply(
                0, error, written ? WorkerReply.STEP_UNKNOWN : 0, startNs, clockNs.getAsLong(), List.of(), why);
    }

    /** What was read; empty when the header is not the expected one. */
    private Optional<List<ByteBuffer>> attempt(WorkerOp op) throws IOException {
        List<JsonNode> steps = new ArrayList<>();
        op.writes().forEach(write -> steps.addAll(keys.write(write)));
        int firstRead = steps.size();
        op.allReads().forEach(range -> steps.add(keys.read(range)));
        if (token.length == 0 || steps.isEmpty()) {
            replaceToken();
        }
        List<JsonNode> responses = new ArrayList<>();
        for (int from = 0; from < steps.size(); from += STEPS_MAX) {
            List<JsonNode> part = steps.subList(from, Math.min(steps.size(), from + STEPS_MAX));
            Optional<JsonNode> done = from < firstRead ? guarded(op, part) : transact(List.of(), part);
            if (done.isEmpty()) {
                // Perhaps only the token is gone: an earlier replacement landed late, or etcd was restored.
                replaceToken();
                done = guarded(op, part);
            }
            if (done.isEmpty()) {
                return Optional.empty();
            }
            done.get().forEach(responses::add);
        }
        List<ByteBuffer> reads = new ArrayList<>();
        for (Layout.Range range : op.allReads()) {
            reads.add(EtcdKeys.bytes(range, responses.get(firstRead + reads.size())));
        }
        return Optional.of(reads);
    }

    private void replaceToken() throws IOException {
        token = UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);
        if (!writers.isEmpty()) {
            transact(
                    List.of(),
                    writers.stream().map(writer -> keys.putToken(writer, token)).toList());
        }
    }

    private Optional<JsonNode> guarded(WorkerOp op, List<JsonNode> steps) throws IOException {
        List<JsonNode> conditions =
                new ArrayList<>(op.header().map(keys::hasHeader).orElse(List.of()));
        writers.forEach(writer -> conditions.add(keys.hasToken(writer, token)));
        boolean before = written;
        written = true;
        Optional<JsonNode> done = transact(conditions, steps);
        written = before || done.isPresent();
        return done;
    }

    /** One response for each step; empty when a condition did not hold. */
    private Optional<JsonNode> transact(List<JsonNode> conditions, List<JsonNode> steps) throws IOException {
        ObjectNode transaction = EtcdKeys.node();
        transaction.putArray("compare").addAll(conditions);
        transaction.putArray("success").addAll(steps).add(keys.deleteNothing());
        JsonNode answer = client.post("txn", transaction);
        revision = answer.path("header").path("revision").asLong();
        if (!answer.path("succeeded").asBoolean() && !conditions.isEmpty()) {
            return Optional.empty();
        }
        if (!(answer.path("responses") instanceof ArrayNode responses) || responses.size() != steps.size() + 1) {
            throw new IOException("etcd answered only part of a transaction");
        }
        responses.remove(steps.size());
        return Optional.of(responses);
    }

    /** Drops the history up to the previous call, so that other clients of the cluster keep some minutes of it. */
    private void compact() {
        try {
            if (compactTo > 0) {
                client.post("compaction", EtcdKeys.node().put("revision", compactTo));
            }
        } catch (IOException e) {
            LOG.debug("not compacted; another client may have done it: {}", e.getMessage());
        }
        compactTo = revision;
    }

    @Override
    public long pid() {
        return ProcessHandle.current().pid();
    }

    @Override
    public void close() {
        client.close();
        lock.release();
    }

    @Override
    public boolean awaitEnd(long timeoutMs) {
        return true;
    }
}
