package io.quorumfence.wire;

import io.quorumfence.model.Beat;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.MailEntry;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.Permit;
import io.quorumfence.model.Slot;
import io.quorumfence.model.recovery.BeatMarks;
import io.quorumfence.record.BallotBlock;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The blocks of one formatted storage: seals what is to be written and opens what was read. Confined to one thread.
 *
 * <p>If one copy of an entry fails its checks, the other is used: a torn write counts as not landed yet. Two that fail,
 * or one of another format, make the entry unknown.
 */
public final class StorageBlocks {
    private static final MailCodec MAILS = new MailCodec();
    private static final BallotCodec BALLOTS = new BallotCodec();

    private final BlockFrame frame;
    private final StorageHeader header;
    private final Layout layout;
    private final BeatCodec beats;
    private final BlockFrame.Place start;

    public StorageBlocks(MacKeys keys, StorageHeader header) {
        frame = new BlockFrame(keys);
        this.header = header;
        layout = header.layout();
        beats = new BeatCodec(layout.beatVms(), layout.beatBlock());
        start = BlockFrame.Place.of(header);
    }

    public Layout layout() {
        return layout;
    }

    /** The same with as many marks as the VMs leave room for. */
    public BlockWrite sealBeat(int host, int copy, long writeSequence, Beat beat, BeatMarks marks) {
        byte[] payload = bytes(beats, new BeatCodec.Marked(beat, marks));
        return seal(BlockKind.BEAT, layout.beat(host), copy, writeSequence, payload);
    }

    /** The same with as many marks as the VMs leave room for. */
    public BlockWrite sealOwnBeat(int host, int copy, long writeSequence, Beat beat, BeatMarks marks) {
        BlockFrame.Place place = place(layout.beat(host), copy);
        byte[] payload = bytes(beats, new BeatCodec.Marked(beat, marks));
        return frame.seal(BlockKind.BEAT, place, layout.beatBlock(), writeSequence, payload, BlockFrame.FORMAT);
    }

    /** Whether the newest copy of a beat was written by an agent that speaks format 2. */
    public boolean speaksFormat2(Entry<Beat> beat, ByteBuffer pair) {
        int copy = beat.copies().indexOf(beat.newest());
        return beat.newest().isPresent() && pair.get(copy * layout.beatBlock() + BlockFrame.WRITER_AT) >= 2;
    }

    public BlockWrite sealMail(int suspect, int claimer, int copy, long writeSequence, MailEntry mail) {
        return seal(BlockKind.MAIL, layout.mail(suspect, claimer), copy, writeSequence, bytes(MAILS, mail));
    }

    /**
     * One copy of a host's word that the storage came back old. It lies where its mail to itself would: nobody else
     * writes there, and an agent that knows no such word does not look.
     */
    public BlockWrite sealOldMark(int host, HostId member, int copy, long writeSequence) {
        MailEntry word = new MailEntry(member, member, 0, new FenceToken(1), MailStage.HOLD, 0);
        return sealMail(host, host, copy, writeSequence, word);
    }

    /** Empty for a host that has not found the storage old. */
    public Entry<MailEntry> openOldMark(int host, HostId member, ByteBuffer pair) {
        return openMail(host, host, member, member, pair);
    }

    /** Bytes of a ballot block as it is written; {@link Layout#ballotRoom} says how many there may be. Any thread. */
    public static int bytesOf(BallotBlock block) {
        return bytes(BALLOTS, block).length;
    }

    public BlockWrite sealBallot(int host, int copy, long writeSequence, PackedBallot block) {
        return seal(BlockKind.BALLOT, layout.ballot(host), copy, writeSequence, block.payload());
    }

    /** The two records and the ballots: all of a format 1 payload. */
    byte[] ballotPayload(BallotBlock block) {
        byte[] payload = bytes(BALLOTS, block);
        int room = layout.ballotRoom();
        if (payload.length > room) {
            throw new CeilingException("cell record version "
                    + block.candidate().orElse(block.decided()).version() + " needs " + payload.length
                    + " bytes with its predecessor, a ballot block of storage " + header.storage() + " holds " + room
                    + ": end permits, or initialise the cell with larger ballot blocks");
        }
        return payload;
    }

    /** Whether a copy of an entry that can be read lies there under another key than the one that is written with. */
    public boolean isUnderOtherKey(Entry<?> entry) {
        return !entry.slot().unknown()
                && entry.copies().stream().flatMap(Optional::stream).anyMatch(stamp -> stamp.keyId() != frame.keyId());
    }

    /** The same mail, or the same nothing, once more. */
    public BlockWrite sealMailAgain(int suspect, int claimer, int copy, long writeSequence, Slot<MailEntry> mail) {
        byte[] payload = mail.value().map(entry -> bytes(MAILS, entry)).orElse(new byte[0]);
        return seal(BlockKind.MAIL, layout.mail(suspect, claimer), copy, writeSequence, payload);
    }

    /** A valid block that says "nothing was ever written here". */
    public BlockWrite sealEmptyBeat(int host, int copy) {
        return seal(BlockKind.BEAT, layout.beat(host), copy, 0, new byte[0]);
    }

    /** A valid block that says "nothing was ever written here". */
    public BlockWrite sealEmptyMail(int suspect, int claimer, int copy) {
        return sealMailAgain(suspect, claimer, copy, 0, Slot.empty());
    }

    BlockWrite seal(BlockKind kind, Layout.Range pair, int copy, long writeSequence, byte[] payload) {
        int size = pair.length() / Layout.COPIES;
        return frame.seal(kind, place(pair, copy), size, writeSequence, payload);
    }

    private BlockFrame.Place place(Layout.Range pair, int copy) {
        long offset = pair.offset() + (long) copy * (pair.length() / Layout.COPIES);
        return start.at(offset / Layout.BLOCK);
    }

    static <T> byte[] bytes(PayloadCodec<T> codec, T value) {
        Payload.Writer to = new Payload.Writer();
        codec.write(to, value);
        return to.toBytes();
    }

    /** A beat of another host than the member at this place is unknown: the member lists differ. */
    public Entry<Beat> openBeat(int host, HostId member, ByteBuffer pair) {
        return openBeat(host, member, pair, marks -> {});
    }

    /** The same, and hands on the marks of a valid beat that has any before it returns. */
    public Entry<Beat> openBeat(int host, HostId member, ByteBuffer pair, Consumer<BeatMarks> marks) {
        Entry<BeatCodec.Marked> entry = open(
                BlockKind.BEAT,
                layout.beat(host),
                pair,
                beats,
                marked -> marked.beat().host().equals(member));
        Optional<BeatCodec.Marked> found = entry.slot().value();
        found.map(BeatCodec.Marked::marks)
                .filter(any -> !any.equals(BeatMarks.NONE))
                .ifPresent(marks);
        return new Entry<>(
                new Slot<>(found.map(BeatCodec.Marked::beat), entry.slot().unknown()), entry.copies(), entry.detail());
    }

    public Entry<MailEntry> openMail(
            int suspect, int claimer, HostId suspectMember, HostId claimerMember, ByteBuffer pair) {
        return open(
                BlockKind.MAIL,
                layout.mail(suspect, claimer),
                pair,
                MAILS,
                mail -> mail.suspect().equals(suspectMember) && mail.claimer().equals(claimerMember));
    }

    /** A block that needs a checkpoint is unknown here; {@link Ballots#open} reads any. */
    public Entry<BallotBlock> openBallot(int host, ByteBuffer pair) {
        if (layout.format() > 1) {
            return new Ballots(this).open(host, pair, any -> Optional.empty());
        }
        return open(
                BlockKind.BALLOT,
                layout.ballot(host),
                pair,
                BALLOTS,
                block -> block.decided().cell().equals(header.cell()));
    }

    Entry<BallotPatch> openPatch(int host, ByteBuffer pair) {
        return open(BlockKind.BALLOT, layout.ballot(host), pair, BallotPatch.CODEC, any -> true);
    }

    /** As if the other copy were torn. */
    Entry<BallotPatch> openPatch(int host, int copy, ByteBuffer pair) {
        int at = copy * layout.ballotBlock();
        return openPatch(host, ByteBuffer.allocate(layout.ballotPair()).put(at, pair, at, layout.ballotBlock()));
    }

    /** @throws MalformedException or IllegalArgumentException when the patch gives no ballot block of this cell */
    BallotBlock ballotOf(BallotPatch patch, Checkpoint base, UnaryOperator<Permit> shared) {
        Payload.Reader from =
                new Payload.Reader(ByteBuffer.wrap(base.patched(patch.steps().array(), layout.ballotRoom())));
        BallotBlock block = BALLOTS.read(from, shared);
        from.end();
        if (!block.decided().cell().equals(header.cell()) || block.decided().version() != patch.version()) {
            throw new MalformedException("its record is of another cell or version");
        }
        return block;
    }

    BlockRead openCopy(BlockKind kind, Layout.Range range, int copy, ByteBuffer pair) {
        int size = range.length() / Layout.COPIES;
        return frame.open(pair.slice(copy * size, size), kind, place(range, copy));
    }

    private <T> Entry<T> open(
            BlockKind kind, Layout.Range range, ByteBuffer pair, PayloadCodec<T> codec, Predicate<T> belongs) {
        BlockRead first = openCopy(kind, range, 0, pair);
        BlockRead second = openCopy(kind, range, 1, pair);
        List<Optional<Entry.Stamp>> copies = List.of(stamp(first), stamp(second));
        Function<String, Entry<T>> unknown = detail -> new Entry<>(Slot.unreadable(), copies, detail);
        for (BlockRead read : List.of(first, second)) {
            // What the other agent wrote may be newer than the sibling this one understands.
            if (read instanceof BlockRead.OtherFormat other) {
                return unknown.apply(other.detail());
            }
        }
        if (!(first instanceof BlockRead.Valid) && second instanceof BlockRead.Invalid invalid) {
            return unknown.apply(invalid.detail());
        }
        BlockRead.Valid newest = newest(first, second);
        if (isAmbiguous(first, second)) {
            return unknown.apply("two contents under write sequence " + newest.writeSequence());
        }
        return decode(newest, codec, belongs, copies, unknown);
    }

    private static <T> Entry<T> decode(
            BlockRead.Valid newest,
            PayloadCodec<T> codec,
            Predicate<T> belongs,
            List<Optional<Entry.Stamp>> copies,
            Function<String, Entry<T>> unknown) {
        if (newest.isEmpty()) {
            return new Entry<>(Slot.empty(), copies, "");
        }
        try {
            Payload.Reader from = new Payload.Reader(newest.payload());
            T value = codec.read(from);
            from.end();
            return belongs.test(value)
                    ? new Entry<>(Slot.of(value), copies, "")
                    : unknown.apply("was written for another member list");
        } catch (MalformedException | IllegalArgumentException e) {
            return unknown.apply("cannot be understood: " + e.getMessage());
        }
    }

    private static Optional<Entry.Stamp> stamp(BlockRead read) {
        return read instanceof BlockRead.Valid valid ? Optional.of(valid.stamp()) : Optional.empty();
    }

    private static BlockRead.Valid newest(BlockRead first, BlockRead second) {
        if (!(first instanceof BlockRead.Valid a)) {
            return (BlockRead.Valid) second;
        }
        return second instanceof BlockRead.Valid b && b.writeSequence() > a.writeSequence() ? b : a;
    }

    private static boolean isAmbiguous(BlockRead first, BlockRead second) {
        return first instanceof BlockRead.Valid a
                && second instanceof BlockRead.Valid b
                && a.writeSequence() == b.writeSequence()
                && !a.payload().equals(b.payload());
    }
}
