package io.quorumfence.agent.fencing.local;

import io.quorumfence.model.HostId;
import io.quorumfence.model.command.LocalCommand;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The file that the agent shares with its stand-in, and the agent's locks on it (docs/internals/native.md). */
final class StandInPage {
    static final int PID = 16;
    static final int TICK_NS = 24;
    static final int RENEWED_NS = 32;

    private static final int KILLED_NS = 40;
    static final int KILLS = 48;
    private static final int ANNOUNCED_NS = 56;
    private static final int MAGIC = 0;
    private static final int GENERATION = 8;
    private static final int SLOTS = 64;
    private static final int SLOT_BYTES = 64 * 1024;
    private static final int SIZE = SLOTS + 2 * SLOT_BYTES;

    /** The end of each slot belongs to the stand-in's notes. */
    private static final int NOTES_BYTES = 8 * 1024;

    static final int SPOKE_NS = SLOTS + SLOT_BYTES - NOTES_BYTES;
    static final int LEASE_END_NS = SPOKE_NS + Long.BYTES;
    private static final int LISTED_GENERATION = LEASE_END_NS + Long.BYTES;
    private static final int UNUSED_FROM = LISTED_GENERATION + Long.BYTES;
    private static final int UNUSED_MAX = LocalCommand.ListUnusedPermits.MAX;
    /**
     * Flags beside the handover, and above them its generation: the handover of an agent that writes none voids them.
     */
    private static final int REMARKS = UNUSED_FROM + (1 + UNUSED_MAX) * Long.BYTES;

    private static final int MAY_VOTE = 1;
    private static final int STOPPED = 2;
    private static final int PEERS = SIZE - NOTES_BYTES;

    private static final int AGENT_BYTE = 0;
    /** Its lock says that this agent reads the notes. */
    private static final int SHARING_BYTE = 2;

    private static final long MAGIC_VALUE = 0x3130495346514B51L;
    private static final VarHandle WORD = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** The lock ends when this process closes any descriptor of the file, so this is the only one and stays open. */
    private final FileLock lock;

    private @Nullable MappedByteBuffer bytes;

    private StandInPage(FileLock lock) {
        this.lock = lock;
    }

    /** Takes the agent's lock. Returns null while another process has it. */
    static @Nullable StandInPage tryLock(Path file) throws IOException {
        FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        FileLock lock = channel.tryLock(SHARING_BYTE, 1, false) == null ? null : channel.tryLock(AGENT_BYTE, 1, false);
        if (lock == null) {
            channel.close();
            return null;
        }
        return new StandInPage(lock);
    }

    /**
     * Whether the page has a handover and its stand-in ticks. Blocks for up to a second. Not for the agent's own
     * process, which would lose its lock.
     */
    static boolean isReady(Path file) throws IOException {
        if (file.toFile().length() < SIZE) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file)) {
            MappedByteBuffer page = channel.map(FileChannel.MapMode.READ_ONLY, 0, SIZE);
            long tickNs = (long) WORD.getVolatile(page, TICK_NS);
            for (int i = 0; i < 100 && (long) WORD.getVolatile(page, TICK_NS) == tickNs; i++) {
                LockSupport.parkNanos(10_000_000);
            }
            int slot = SLOTS + (int) ((long) WORD.getVolatile(page, GENERATION) % 2) * SLOT_BYTES;
            return (long) WORD.getVolatile(page, TICK_NS) != tickNs && (long) WORD.getVolatile(page, slot) > 0;
        }
    }

    /** Writes every byte of a new page, so that no later store needs room on a full tmpfs. */
    void map() throws IOException {
        FileChannel channel = lock.channel();
        for (long size = channel.size(); size < SIZE; size = channel.size()) {
            channel.write(ByteBuffer.allocate(SIZE - (int) size), size);
        }
        MappedByteBuffer mapped = channel.map(FileChannel.MapMode.READ_WRITE, 0, SIZE);
        WORD.setVolatile(mapped, MAGIC, MAGIC_VALUE);
        bytes = mapped;
    }

    /** Whether a stand-in may have found a handover in this file. */
    boolean isWhole() throws IOException {
        return lock.channel().size() >= SIZE;
    }

    /** 0 while the page is not mapped. */
    long load(int offset) {
        return bytes == null ? 0 : (long) WORD.getVolatile(bytes, offset);
    }

    /** Whether the last agent that wrote a handover also kept the list of unused permits. */
    boolean isListKept() {
        return load(LISTED_GENERATION) == load(GENERATION);
    }

    /** A mix of this list and the last is true too, because a start is allowed only after this call. */
    void listUnused(long from, List<Long> earlier) {
        if (bytes != null) {
            for (int i = 0; i < UNUSED_MAX; i++) {
                WORD.setVolatile(bytes, UNUSED_FROM + (1 + i) * Long.BYTES, i < earlier.size() ? earlier.get(i) : 0L);
            }
            WORD.setVolatile(bytes, UNUSED_FROM, from);
        }
    }

    void announce(long endNs) {
        if (bytes != null) {
            WORD.setVolatile(bytes, ANNOUNCED_NS, endNs);
        }
    }

    /** When the stand-in last acknowledged that host; 0 if it never has. */
    long acknowledgedNs(HostId host) {
        long name = 0xcbf29ce484222325L; // FNV-1a
        for (byte octet : host.value().getBytes(StandardCharsets.UTF_8)) {
            name = (name ^ (octet & 0xff)) * 0x100000001b3L;
        }
        for (int at = PEERS; at < SIZE && load(at) != 0; at += 2 * Long.BYTES) {
            if (load(at) == (name | 1)) {
                return load(at + Long.BYTES);
            }
        }
        return 0;
    }

    /**
     * When the stand-in killed an agent since the last call; not positive if it did not. The cleared word also tells
     * the stand-in that an agent has run, so call it before this one acknowledges any peer.
     */
    long takeKill() {
        return bytes == null ? 0 : (long) WORD.getAndSet(bytes, KILLED_NS, 0L);
    }

    /** Fills the other slot, then counts: an agent that dies in between leaves the last handover whole. */
    void store(byte[] handover) {
        if (bytes == null) {
            return;
        }
        long next = load(GENERATION) + 1;
        int slot = SLOTS + (int) (next % 2) * SLOT_BYTES;
        int length = handover.length <= SLOT_BYTES - NOTES_BYTES - Long.BYTES ? handover.length : 0;
        WORD.setVolatile(bytes, slot, (long) length);
        bytes.put(slot + Long.BYTES, handover, 0, length);
        WORD.setVolatile(bytes, GENERATION, next);
        WORD.setVolatile(bytes, LISTED_GENERATION, next);
    }

    /** About the present brief. */
    void remark(boolean mayVote, boolean stopped) {
        if (bytes != null) {
            WORD.setVolatile(
                    bytes, REMARKS, load(GENERATION) << Byte.SIZE | (mayVote ? MAY_VOTE : 0) | (stopped ? STOPPED : 0));
        }
    }
}
