package io.quorumfence.agent.storage;

import io.quorumfence.wire.HeaderCodec;
import io.quorumfence.wire.HeaderRead;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.StorageHeader;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Whether the storage is still the one that was opened. Looked at before every write, for a path can come to lead to
 * another disk, and with every read. Confined to the worker's thread.
 */
final class WorkerHeaders {
    private final HeaderCodec codec;
    private final WorkerScope scope;
    private final StorageHeader opened;

    WorkerHeaders(HeaderCodec codec, WorkerScope scope, StorageHeader opened) {
        this.codec = codec;
        this.scope = scope;
        this.opened = opened;
    }

    /** Both copies of the opened header, as they lie on the storage under the current MAC key. */
    ByteBuffer sealed() {
        ByteBuffer pair = ByteBuffer.allocate(Layout.PAIR);
        codec.seal(opened).forEach(copy -> pair.put((int) copy.offset(), copy.bytes()));
        return pair;
    }

    /**
     * One line when this read does not count.
     *
     * @throws WorkerShutException when the storage was initialised again or restored (rule 19)
     */
    Optional<String> whyUnfit(ByteBuffer pair) throws WorkerShutException {
        HeaderRead read = codec.open(pair);
        if (!(read instanceof HeaderRead.Found found)) {
            return Optional.of(whyNone(read));
        }
        StorageHeader header = found.header();
        boolean same = header.cell().equals(opened.cell()) && header.storage().equals(opened.storage());
        if (same && header.cellEpoch() > opened.initEpoch()) {
            throw WorkerShutException.newCell(newCell(header));
        }
        if (same && header.initEpoch() != opened.initEpoch()) {
            String why =
                    "init epoch " + header.initEpoch() + ", was " + opened.initEpoch() + " when this agent opened it: ";
            throw header.initEpoch() < opened.initEpoch()
                    ? WorkerShutException.wentBack(
                            why + "restored from an older copy; out of the quorum until storage-init",
                            opened.initEpoch())
                    : WorkerShutException.forGood(
                            why + "initialised again or restored from a copy; restart the agent to use it again");
        }
        if (same && header.ready() && !header.layout().equals(opened.layout())) {
            throw WorkerShutException.forNow("has format " + header.layout().format() + " now; opening it again");
        }
        return header.whyUnfit(
                scope.cell(), scope.storage().id(), scope.members().size());
    }

    /** For an agent of a boot that has written there before (decision 0195). */
    static String newCell(StorageHeader header) {
        return "a new cell was initialised here at " + header.created()
                + ", and this host still belongs to the old one: reboot it to join";
    }

    static String whyNone(HeaderRead read) {
        if (read instanceof HeaderRead.OtherFormat other) {
            return other.detail();
        } else if (read instanceof HeaderRead.Broken broken) {
            return broken.detail();
        }
        return read instanceof HeaderRead.Alien
                ? "holds data that is not Quorumfence's; check the storage's path"
                : "no header: the storage was never initialised; run storage-init";
    }
}
