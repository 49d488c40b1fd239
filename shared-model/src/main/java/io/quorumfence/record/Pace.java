package io.quorumfence.record;

/**
 * Decides how long a proposer waits, so that competing hosts do not overtake each other's ballots for ever. Safety
 * needs none of this. On slow storage the waits are counted in rounds, or a retry would come before the winner ends.
 */
final class Pace {
    private static final long MILLI = 1_000_000L;
    /** Another host's accepted ballot is left alone for this long, once, before it is finished for it. */
    static final long GRACE_NS = 60 * MILLI;

    private static final long STEP_NS = 12 * MILLI;
    /** The window of waits doubles this many times. */
    private static final int DOUBLINGS = 4;

    /** After losing this many ballots for one version, a host lets the highest ballot finish. */
    private static final int LOSSES_BEFORE_YIELDING = 2;
    /** From this round on, every host does so. Otherwise each of many proposers would first lose its own ballots. */
    private static final int CONTESTED_ROUND = 5;
    /** Two phases and the publication, with the beats between them. */
    private static final int YIELD_ROUNDS = 6;

    private final int index;
    private long retryAtNs = Long.MIN_VALUE;
    private long roundNs;
    private int lost;
    private boolean graceSpent;
    private int lostForVersion;
    private Ballot yieldedTo = Ballot.ZERO;
    private long yieldEndNs;

    Pace(int index) {
        this.index = index;
    }

    void roundTakes(long ns) {
        roundNs = ns;
    }

    /** Nothing is due during this work. */
    void gather(Runnable work) {
        long dueNs = retryAtNs;
        retryAtNs = Long.MAX_VALUE;
        work.run();
        retryAtNs = dueNs;
    }

    boolean isDue(long nowNs) {
        return nowNs >= retryAtNs;
    }

    /** A version was decided, or nothing is left to do. */
    void rest() {
        lost = 0;
        graceSpent = false;
    }

    /**
     * Whether to wait for the owner of an accepted ballot; only once in a row, or a busy cell would
     * starve this host.
     */
    boolean granted(long nowNs) {
        if (graceSpent) {
            return false;
        }
        graceSpent = true;
        retryAtNs = nowNs + Math.max(GRACE_NS, roundNs);
        return true;
    }

    /** Every host competes again for the next version, so yielding starves none. */
    void nextVersion() {
        lostForVersion = 0;
        yieldedTo = Ballot.ZERO;
    }

    /**
     * Whether to leave the highest ballot to its owner. Random waits alone do not part many proposers: one of them
     * overtakes each ballot before it ends. An owner that has failed is overtaken after one decision's time.
     */
    boolean yieldsTo(Ballot highest, long nowNs) {
        boolean isContested = lostForVersion >= LOSSES_BEFORE_YIELDING || highest.round() >= CONTESTED_ROUND;
        if (!isContested || highest.hostIndex() == index || highest.equals(Ballot.ZERO)) {
            return false;
        }
        long pauseNs = Math.max(STEP_NS, roundNs);
        if (!highest.equals(yieldedTo)) {
            yieldedTo = highest;
            yieldEndNs = nowNs + YIELD_ROUNDS * pauseNs;
        }
        if (nowNs >= yieldEndNs) {
            return false;
        }
        retryAtNs = nowNs + pauseNs;
        return true;
    }

    /** The wait after a lost ballot is drawn from a window that doubles; the draw is a function of host and attempt. */
    void backOff(long generation, long nowNs) {
        lost = Math.min(lost + 1, DOUBLINGS);
        lostForVersion++;
        long stepNs = Math.max(STEP_NS, roundNs / 2);
        long window = stepNs << lost;
        retryAtNs = nowNs + stepNs / 2 + Math.floorMod(scatter(index + 1_000_003L * generation), window);
    }

    /** The finaliser of SplitMix64: spreads neighbouring numbers over all longs. */
    private static long scatter(long seed) {
        long mixed = seed * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
