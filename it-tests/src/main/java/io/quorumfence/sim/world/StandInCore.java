package io.quorumfence.sim.world;

import com.sun.jna.Memory;
import io.quorumfence.model.command.LocalCommand.ListUnusedPermits;
import java.util.Arrays;
import java.util.List;

/** The production core of the stand-in, {@code stand_in_core.c}, called as a library. */
public final class StandInCore {
    /** A mutant's class loader offers its own build under this name. */
    public static final String LIBRARY = "libstand-in-core.so";

    static final int TICK_MS = 100;
    private static final int DATAGRAM_BYTES = 1200;
    private static final int PERMITS = 32;
    private static final int HANDOVER_BYTES = 57_336;
    static final ListUnusedPermits NO_LIST = new ListUnusedPermits(0, List.of());

    private final Memory state = new Memory(StandInLibrary.stand_in_size());
    private final byte[] out = new byte[DATAGRAM_BYTES];

    /** As {@code struct stand_in_view}. */
    record View(
            long nowNs,
            long agent,
            boolean tripwireIntact,
            long counter,
            long latched,
            long expiryNs,
            long leaseEndNs,
            long movedNs,
            boolean shared,
            long announcedNs,
            long emptyNs,
            Remarks remarks,
            ListUnusedPermits unused) {}

    /** What the last agent has left on the page beside its handover. */
    record Remarks(boolean agentBegan, boolean mayVote, boolean agentStopped) {
        static final Remarks NONE = new Remarks(false, false, false);
    }

    /** The token is 0 for none. */
    record Promised(long token, int suspect, long counter, long recordVersion) {}

    /** As {@code struct stand_in_orders}; the answer is empty if there is none. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Orders(
            boolean speak,
            long kill,
            boolean round,
            byte[] answer,
            long leaseEndNs,
            long expiryNs,
            boolean extendsLease,
            boolean acknowledges,
            boolean search,
            long giveUp,
            Promised promised,
            boolean summon) {}

    StandInCore() {
        state.clear();
    }

    void handOver(byte[] text) {
        StandInLibrary.stand_in_brief(state, text, text.length);
    }

    /** A tick if the datagram is empty. */
    Orders step(View view, int peer, byte[] datagram) {
        long[] seen = {
            view.nowNs,
            view.agent,
            view.tripwireIntact ? 1 : 0,
            view.counter,
            view.latched,
            view.expiryNs,
            view.leaseEndNs,
            view.movedNs,
            view.shared ? 1 : 0,
            view.announcedNs,
            view.emptyNs,
            view.remarks.agentBegan ? 1 : 0,
            view.remarks.mayVote ? 1 : 0,
            view.remarks.agentStopped ? 1 : 0,
            view.unused.from()
        };
        long[] whole = Arrays.copyOf(seen, seen.length + PERMITS);
        for (int i = 0; i < Math.min(PERMITS, view.unused.earlier().size()); i++) {
            whole[seen.length + i] = view.unused.earlier().get(i);
        }
        long[] told = new long[15];
        StandInLibrary.stand_in_step(state, whole, peer, datagram, datagram.length, told, out);
        return new Orders(
                told[0] != 0,
                told[1],
                told[2] != 0,
                Arrays.copyOf(out, (int) told[3]),
                told[4],
                told[5],
                told[6] != 0,
                told[7] != 0,
                told[8] != 0,
                told[9],
                new Promised(told[10], (int) told[11], told[12], told[13]),
                told[14] != 0);
    }

    byte[] copyHandover() {
        byte[] text = new byte[HANDOVER_BYTES];
        return Arrays.copyOf(text, (int) StandInLibrary.stand_in_copy_brief(state, text));
    }

    byte[] request(int peer) {
        return Arrays.copyOf(out, (int) StandInLibrary.stand_in_request(state, peer, out));
    }
}
