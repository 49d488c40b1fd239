package io.quorumfence.wire;

/**
 * Where everything lies on a quorum storage, as a function of the numbers in its header. All places and sizes are
 * multiples of {@link #BLOCK} bytes. Every entry has two copies, side by side. Immutable; any thread.
 *
 * @param capacity hosts there is room for
 * @param ballotBlock bytes of one copy of a ballot block
 * @param beatBlock bytes of one copy of a beat
 * @param checkpoint bytes of one checkpoint slot; 0 in format 1, which has none
 * @param origin where the beats begin: behind the header, or behind the format 1 blocks of a migrated storage
 */
public record Layout(int capacity, int ballotBlock, int beatBlock, int checkpoint, long origin) {
    public static final int BLOCK = 4096;
    public static final int COPIES = 2;
    public static final int CAPACITY_DEFAULT = 64;
    public static final int CAPACITY_MAX = 256;
    public static final int BALLOT_BLOCK_DEFAULT = 32 * 1024;
    public static final int BALLOT_BLOCK_MIN = 2 * BLOCK;
    public static final int BALLOT_BLOCK_MAX = 1024 * 1024;
    public static final int BEAT_BLOCK_MAX = 64 * 1024;
    /** Both copies of an header or of mail. */
    public static final int PAIR = COPIES * BLOCK;

    /** Far behind the largest format 1 layout, and small enough that no offset overflows. */
    private static final long ORIGIN_MAX = 1L << 40;

    public Layout {
        if (capacity < 1 || capacity > CAPACITY_MAX) {
            throw new IllegalArgumentException(
                    "capacity " + capacity + " is out of range: 1 to " + CAPACITY_MAX + " hosts");
        }
        requireBlocks("ballot block", ballotBlock, BALLOT_BLOCK_MIN, BALLOT_BLOCK_MAX);
        requireBlocks("beat block", beatBlock, BLOCK, checkpoint == 0 ? BLOCK : BEAT_BLOCK_MAX);
        if (checkpoint != 0) {
            requireBlocks("record room", checkpoint, ballotBlock, BALLOT_BLOCK_MAX);
        }
        if (origin < PAIR || origin > ORIGIN_MAX || origin % BLOCK != 0 || (checkpoint == 0 && origin != PAIR)) {
            throw new IllegalArgumentException("blocks cannot begin at offset " + origin);
        }
    }

    /** A format 1 layout. */
    public Layout(int capacity, int ballotBlock) {
        this(capacity, ballotBlock, BLOCK, 0, PAIR);
    }

    private static void requireBlocks(String what, int bytes, int least, int most) {
        if (bytes < least || bytes > most || bytes % BLOCK != 0) {
            throw new IllegalArgumentException(what + " " + bytes + " is out of range: " + least + " to " + most
                    + " bytes, a multiple of " + BLOCK);
        }
    }

    /** The default of format 1. */
    public static Layout standard() {
        return new Layout(16, BALLOT_BLOCK_DEFAULT);
    }

    /** The default of format 2, for this many hosts. */
    public static Layout checkpointed(int capacity) {
        return new Layout(capacity, 4 * BLOCK, 3 * BLOCK, 160 * BLOCK, PAIR);
    }

    /** The same sizes, beginning at another offset. */
    public Layout from(long offset) {
        return new Layout(capacity, ballotBlock, beatBlock, checkpoint, offset);
    }

    public int format() {
        return checkpoint == 0 ? 1 : 2;
    }

    /** Whether it has room for as many hosts and VMs as the other. */
    public boolean covers(Layout other) {
        return capacity >= other.capacity && ballotRoom() >= other.ballotRoom() && beatVms() >= other.beatVms();
    }

    /** Rounds bytes up to whole blocks. */
    static int padded(int bytes) {
        return (bytes + BLOCK - 1) / BLOCK * BLOCK;
    }

    /** A contiguous piece of the storage, in bytes. */
    public record Range(long offset, int length) {
        public long end() {
            return offset + length;
        }
    }

    /** Both copies of the header: the first thing on every storage, whatever its layout. */
    public static Range header() {
        return new Range(0, PAIR);
    }

    /** Both copies of a host's beat. */
    public Range beat(int host) {
        return new Range(origin + (long) inRange(host) * beatPair(), beatPair());
    }

    /** The beats of the first {@code hosts} hosts: they lie together, so one read gets all. */
    public Range beats(int hosts) {
        return new Range(beat(0).offset(), inRange(hosts - 1) * beatPair() + beatPair());
    }

    /** Both copies of what a claimer wrote to a suspect. */
    public Range mail(int suspect, int claimer) {
        return new Range(mailStart() + ((long) inRange(suspect) * capacity + inRange(claimer)) * PAIR, PAIR);
    }

    /** Where a host says that the storage came back old: its mail to itself. */
    public Range oldMark(int host) {
        return mail(host, host);
    }

    /** What the first {@code claimers} hosts wrote to a suspect: its mailbox row. */
    public Range mailRow(int suspect, int claimers) {
        return new Range(mail(suspect, 0).offset(), claimers * PAIR);
    }

    /** Both copies of a host's ballot block. */
    public Range ballot(int host) {
        return new Range(ballotStart() + (long) inRange(host) * ballotPair(), ballotPair());
    }

    /** The ballot blocks of the first {@code hosts} hosts. */
    public Range ballots(int hosts) {
        return new Range(ballotStart(), inRange(hosts - 1) * ballotPair() + ballotPair());
    }

    /** The slot for the checkpoint that one copy of a host's ballot block needs. */
    public Range checkpoint(int host, int copy) {
        return new Range(checkpointStart() + ((long) inRange(host) * COPIES + copy) * checkpoint, checkpoint);
    }

    /** The last block: a storage that has it has all. */
    public Range last() {
        return new Range(size() - BLOCK, BLOCK);
    }

    /** Bytes that a ballot block, or its checkpoint, has for two records. */
    public int ballotRoom() {
        return format() == 1 ? ballotBlock - BlockFrame.OVERHEAD : checkpoint;
    }

    /** How many VMs a beat lists. */
    public int beatVms() {
        return format() == 1 ? BeatCodec.VMS_MAX : (beatBlock - BlockFrame.OVERHEAD - BeatCodec.HEAD) / 16;
    }

    /** Bytes of both copies of a beat. */
    public int beatPair() {
        return COPIES * beatBlock;
    }

    /** Bytes of both copies of a ballot block. */
    public int ballotPair() {
        return COPIES * ballotBlock;
    }

    /** Bytes of the whole storage. */
    public long size() {
        return checkpointStart() + (long) capacity * COPIES * checkpoint;
    }

    private long checkpointStart() {
        return ballotStart() + (long) capacity * ballotPair();
    }

    private long mailStart() {
        return origin + (long) capacity * beatPair();
    }

    private long ballotStart() {
        return mailStart() + (long) capacity * capacity * PAIR;
    }

    private int inRange(int host) {
        if (host < 0 || host >= capacity) {
            throw new IllegalArgumentException(
                    "host index " + host + " is out of range: the storage was made for " + capacity + " hosts");
        }
        return host;
    }
}
