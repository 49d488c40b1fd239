package io.quorumfence.record;

import io.quorumfence.model.Permit;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * Checks whether a change of the cell record fits on the storages, before a host proposes it.
 *
 * <p>A host's ballot block has a fixed size, and holds both the decided record and the proposed next version. A version
 * that does not fit can never be written: its host would try for ever, and decide nothing else. Permits may fill only a
 * part of the block, so that a full record still has room to fence a host.
 *
 * @param bytesOf size of a block as it is written; pure
 * @param bytes room in a block of the smallest storage
 */
public record BlockRoom(ToIntFunction<BallotBlock> bytesOf, int bytes) {
    /** Left for ballots, which grow a little, and for the claims that come when permits have taken their half. */
    static final int RESERVE = 1024;
    /** Bytes reserved for what a large record's next version changes: hosts, fence claims and ended permits. */
    private static final int SUCCESSOR = 56 * 1024;
    /** The most that is kept for failovers: a permit for every VM of a full host. */
    private static final int FAILOVERS = 64 * 1024;

    /** For a register that has not opened a storage yet, and so decides nothing. */
    public static BlockRoom unknown(ToIntFunction<BallotBlock> bytesOf) {
        return new BlockRoom(bytesOf, Integer.MAX_VALUE);
    }

    /**
     * Permits are granted only while a successor fits beside the record, for a proof must always find room. Joins,
     * claims, proofs and the ends of permits may use all the room there is. A claim that a host takes for itself, or
     * the entry of a VM that is ignored, leaves a quarter of the permits' room, or {@link #FAILOVERS}, for those that
     * follow a host's death.
     */
    boolean takes(CellRecord base, CellRecord next) {
        boolean grants = false;
        boolean claims = false;
        for (Permit permit : next.permits()) {
            boolean fresh = permit.id() >= base.nextNumber();
            grants |= fresh;
            claims |= fresh && permit.isClaim();
        }
        boolean exempts = next.exemptions().size() > base.exemptions().size();
        grants |= exempts;
        // One that takes an own permit's place leaves as much room as there was.
        claims = claims && open(next) > open(base);
        claims |= exempts;
        if (grants && needed(next) > (claims ? claimLimit() : bytes - RESERVE)) {
            return false;
        }
        Ballot any = Ballot.ZERO.next(0);
        return bytesOf.applyAsInt(new BallotBlock(base, any, any, Optional.of(next))) <= bytes - RESERVE / 4;
    }

    /** How much of the room for hosts' own claims a record takes, in percent. */
    public int percentUsed(CellRecord record) {
        return (int) (100 * needed(record) / claimLimit());
    }

    /** A record and its successor. That names a permit by its place, in an eighth of the bytes or fewer. */
    private long needed(CellRecord record) {
        long whole = bytesOf.applyAsInt(BallotBlock.of(record));
        return whole + Math.min(whole, SUCCESSOR + whole / 8);
    }

    private long claimLimit() {
        long limit = bytes - RESERVE;
        return Math.max(limit / 4 * 3, limit - FAILOVERS);
    }

    private static long open(CellRecord record) {
        return record.permits().stream().filter(Permit::isOpen).count();
    }
}
