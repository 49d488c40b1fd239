package io.quorumfence.agent.storage;

import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.HeaderCodec;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.StorageBlocks;
import io.quorumfence.wire.StorageHeader;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** A storage in memory whose every write step passes a script, which may do it, tear it, keep it or fail it. */
final class MemoryStorage implements StorageLink {
    private static final int IO_ERROR = 5;

    final byte[] bytes;
    /** Does with a write what it likes; false fails the operation there. */
    Predicate<BlockWrite> script = this::land;
    /** Like a service, which cannot say how far a failed operation got. */
    boolean hidesFailedStep;

    long operations;
    long bytesMoved;

    MemoryStorage(long size) {
        bytes = new byte[Math.toIntExact(size)];
    }

    StorageHeader format(CellConfig config, Layout layout) {
        StorageHeader header = new StorageHeader(config.cell(), StorageBench.S1, 7, 7, layout, Instant.EPOCH, 1, true);
        InitContent.ofNewCell(config, 1).blocks(new StorageBlocks(StorageBench.KEY, header), this::land);
        new HeaderCodec(StorageBench.KEY).seal(header).forEach(this::land);
        return header;
    }

    boolean land(BlockWrite write) {
        System.arraycopy(write.bytes(), 0, bytes, (int) write.offset(), write.bytes().length);
        return true;
    }

    /** It lands up to its first new byte, which leaves neither the old content nor the new. */
    void tear(BlockWrite write) {
        int at = (int) write.offset();
        int differs = Arrays.mismatch(write.bytes(), 0, write.bytes().length, bytes, at, at + write.bytes().length);
        System.arraycopy(write.bytes(), 0, bytes, at, differs + 1);
    }

    ByteBuffer at(Layout.Range range) {
        return ByteBuffer.wrap(Arrays.copyOfRange(bytes, (int) range.offset(), (int) range.end()));
    }

    @Override
    public WorkerReply run(WorkerOp op) {
        operations++;
        if (op.header().filter(pair -> !pair.equals(at(Layout.header()))).isPresent()) {
            return new WorkerReply(0, WorkerReply.DIFFERS, 0, 0, 0, List.of(), "the storage's header has changed");
        }
        for (int i = 0; i < op.writes().size(); i++) {
            bytesMoved += op.writes().get(i).bytes().length;
            if (!script.test(op.writes().get(i))) {
                int step = hidesFailedStep ? WorkerReply.STEP_UNKNOWN : op.firstWrite() + i;
                return new WorkerReply(0, IO_ERROR, step, 0, 0, List.of(), "write: Input/output error");
            }
        }
        op.allReads().forEach(range -> bytesMoved += range.length());
        return new WorkerReply(
                0, 0, 0, 0, 0, op.allReads().stream().map(this::at).toList(), "");
    }

    /** Opens a worker of a host, as a new agent process of its boot does. */
    WorkerSession open(StorageBench bench, HostId host)
            throws WorkerGoneException, WorkerShutException, InterruptedException {
        WorkerScope scope = WorkerScope.of(
                bench.config(host, StorageBench.S1),
                bench.spec(StorageBench.S1),
                StorageBench.KEY,
                StorageBench.NATIVES,
                bench.run(host.value()));
        return new WorkerOpening(scope, span -> {}).open(this);
    }

    @Override
    public long pid() {
        return 0;
    }

    @Override
    public void close() {}

    @Override
    public boolean awaitEnd(long timeoutMs) {
        return true;
    }
}
