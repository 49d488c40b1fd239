package io.quorumfence.agent.storage;

import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.Entry;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes many blocks, neighbours together. Only for an area that no agent uses: both copies of an entry may tear at
 * once. After the first failure it writes nothing more. Blocks with the storage.
 */
final class BulkWriter implements Consumer<BlockWrite> {
    private static final int STEP_BYTES = 1024 * 1024;

    private final StorageLink link;
    private final Optional<ByteBuffer> header;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private long offset;
    private Optional<String> failure = Optional.empty();

    /** @param header when present, nothing is written under another */
    BulkWriter(StorageLink link, Optional<ByteBuffer> header) {
        this.link = link;
        this.header = header;
    }

    @Override
    public void accept(BlockWrite block) {
        if (bytes.size() + block.bytes().length > STEP_BYTES || block.offset() != offset + bytes.size()) {
            flush();
            offset = block.offset();
        }
        bytes.writeBytes(block.bytes());
    }

    private void flush() {
        if (bytes.size() > 0 && failure.isEmpty()) {
            BlockWrite write = new BlockWrite(offset, bytes.toByteArray(), Entry.Stamp.NONE);
            try {
                WorkerReply reply = link.run(new WorkerOp(header, List.of(write), List.of(), List.of()));
                failure = reply.ok() ? Optional.empty() : Optional.of(reply.text());
            } catch (WorkerGoneException e) {
                failure = Optional.of(e.line());
            }
        }
        bytes.reset();
    }

    /** Writes the rest; gives the reason when anything was not written. */
    Optional<String> finish() {
        flush();
        return failure;
    }
}
