package io.quorumfence.agent.effect.storage;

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
 * The word on a storage that it came back old (rule 19), for hosts that boot later: they have nothing of their own
 * there that they could miss. It binds the host that left it over restarts of its agent, too. Every host has a block of
 * its own for it, so a torn write costs nobody the storage. Confined to the lane's thread; blocks with the storage.
 */
final class OldMark {
    private final LaneScope scope;
    private final HeaderCodec headers;

    OldMark(LaneScope scope, HeaderCodec headers) {
        this.scope = scope;
        this.headers = headers;
    }

    /**
     * What this host found out itself binds it whatever it has written there: the beat that noticed is the newest
     * write.
     *
     * @param word what lies in this host's own block
     * @throws LaneShutException when this host found the storage old, or whether it did cannot be read (I8)
     */
    void refuseOwn(LaneMemory memory, Entry<MailEntry> word) throws LaneShutException {
        if (memory.isOld() || word.slot().value().isPresent()) {
            throw LaneShutException.wentBack(cameBackOld(scope.self()), memory.epoch());
        }
        requireReadable(scope.self(), word);
    }

    /** @throws LaneShutException when a member says that the storage is old, or what it says cannot be read (I8) */
    void refuse(StorageLink process, StorageBlocks blocks) throws LaneGoneException, LaneShutException {
        List<HostId> members = scope.members();
        List<Layout.Range> places = IntStream.range(0, members.size())
                .mapToObj(blocks.layout()::oldMark)
                .toList();
        List<ByteBuffer> pairs = LaneOpening.read(process, places);
        for (int host = 0; host < members.size(); host++) {
            Entry<MailEntry> word = blocks.openOldMark(host, members.get(host), pairs.get(host));
            if (word.slot().value().isPresent()) {
                throw LaneShutException.forNow(cameBackOld(members.get(host)));
            }
            requireReadable(members.get(host), word);
        }
    }

    private static void requireReadable(HostId by, Entry<MailEntry> word) throws LaneShutException {
        if (word.slot().unknown()) {
            throw LaneShutException.forNow("cannot tell whether " + by
                    + " found it restored from an older copy: its mark there " + word.detail());
        }
    }

    static String cameBackOld(HostId by) {
        return "came back old, as host " + by + " noticed: initialise it again with storage-init";
    }

    /**
     * Leaves this host's word unless it stands there.
     *
     * @param epoch see {@link LaneShutException#wentBack}
     * @return false when the storage was initialised anew, so that there is nothing to say any more
     */
    boolean leave(StorageLink process, long epoch) throws LaneGoneException, LaneShutException {
        StorageHeader header = new LaneOpening(scope, span -> {}).readHeader(process);
        if (header.initEpoch() > epoch) {
            return false;
        }
        StorageBlocks blocks = new StorageBlocks(scope.keys(), header);
        int self = scope.selfIndex();
        ByteBuffer pair = LaneOpening.read(process, List.of(blocks.layout().oldMark(self)))
                .get(0);
        Entry<MailEntry> word = blocks.openOldMark(self, scope.self(), pair);
        if (word.slot().value().isEmpty()) {
            new LaneIo(process, new LaneHeaders(headers, scope, header))
                    .perform(
                            LaneIo.both(
                                    new OwnSlot(word, 0),
                                    (copy, number) -> blocks.sealOldMark(self, scope.self(), copy, number)),
                            List.of(),
                            LaneIo.NO_BEATS);
        }
        return true;
    }
}
