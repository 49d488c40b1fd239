package io.quorumfence.agent.storage;

import io.quorumfence.model.HostId;
import io.quorumfence.model.MailEntry;
import io.quorumfence.wire.Entry;
import io.quorumfence.wire.HeaderCodec;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.StorageBlocks;
import io.quorumfence.wire.StorageHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reads and writes the note by which a host says that a storage has lost acknowledged writes, as after a restore from a
 * snapshot. Such a storage must leave the quorum, because its record may lack a permit (rule 19).
 *
 * <p>Hosts that boot later need the note, because they remember no write that they could miss there. It also binds its
 * writer over restarts of the agent. Every host has a block of its own for it, so a torn write costs nobody the
 * storage. Confined to the worker's thread; blocks with the storage.
 */
final class OldMark {
    private final WorkerScope scope;
    private final HeaderCodec headers;

    OldMark(WorkerScope scope, HeaderCodec headers) {
        this.scope = scope;
        this.headers = headers;
    }

    /**
     * Refuses the storage if this host has itself found that it lost writes. A comparison of writes would no longer
     * show that, because the beat that noticed it is now the newest write.
     *
     * @param word what lies in this host's own block
     * @throws WorkerShutException when this host found the storage old, or whether it did cannot be read (I8)
     */
    void refuseOwn(WorkerMemory memory, Entry<MailEntry> word) throws WorkerShutException {
        if (memory.isOld() || word.slot().value().isPresent()) {
            throw WorkerShutException.wentBack(cameBackOld(scope.self()), memory.epoch());
        }
        requireReadable(scope.self(), word);
    }

    /** @throws WorkerShutException when a member says that the storage is old, or what it says cannot be read (I8) */
    void refuse(StorageLink process, StorageBlocks blocks) throws WorkerGoneException, WorkerShutException {
        List<HostId> members = scope.members();
        List<Layout.Range> places = IntStream.range(0, members.size())
                .mapToObj(blocks.layout()::oldMark)
                .toList();
        List<ByteBuffer> pairs = WorkerOpening.read(process, places);
        for (int host = 0; host < members.size(); host++) {
            Entry<MailEntry> word = blocks.openOldMark(host, members.get(host), pairs.get(host));
            if (word.slot().value().isPresent()) {
                throw WorkerShutException.forNow(cameBackOld(members.get(host)));
            }
            requireReadable(members.get(host), word);
        }
    }

    private static void requireReadable(HostId by, Entry<MailEntry> word) throws WorkerShutException {
        if (word.slot().unknown()) {
            throw WorkerShutException.forNow("cannot tell whether " + by
                    + " found it restored from an older copy: its mark there " + word.detail());
        }
    }

    static String cameBackOld(HostId by) {
        return "came back old, as host " + by + " noticed: initialise it again with storage-init";
    }

    /**
     * Writes this host's note to the storage, unless it is there already.
     *
     * @param epoch see {@link WorkerShutException#wentBack}
     * @return false when the storage was initialised anew, so that there is nothing to say any more
     */
    boolean leave(StorageLink process, long epoch) throws WorkerGoneException, WorkerShutException {
        StorageHeader header = new WorkerOpening(scope, span -> {}).readHeader(process);
        if (header.initEpoch() > epoch) {
            return false;
        }
        StorageBlocks blocks = new StorageBlocks(scope.keys(), header);
        int self = scope.selfIndex();
        ByteBuffer pair = WorkerOpening.read(process, List.of(blocks.layout().oldMark(self)))
                .get(0);
        Entry<MailEntry> word = blocks.openOldMark(self, scope.self(), pair);
        if (word.slot().value().isEmpty()) {
            new WorkerIo(process, new WorkerHeaders(headers, scope, header))
                    .perform(
                            WorkerIo.both(
                                    new OwnSlot(word, 0),
                                    (copy, number) -> blocks.sealOldMark(self, scope.self(), copy, number)),
                            List.of(),
                            WorkerIo.NO_BEATS);
        }
        return true;
    }
}
