package io.quorumfence.sim.world;

import io.quorumfence.model.event.JournalEvent;

/** The upper half of T_self: whoever is awake when its lease ends acts on it before another beat is due. */
final class EndWatch {
    private final SimHost host;
    /** When it last told. Who promised no end hears later that it was fenced, and tells of an older lease again. */
    private long toldNs = Long.MIN_VALUE;

    EndWatch(SimHost host) {
        this.host = host;
    }

    /** A lease that was over when it was told, and still is as the agent wakes, has not lived in between. */
    void wakes() {
        long nowNs = host.nowNs();
        if (toldNs != Long.MIN_VALUE && toldNs < nowNs && !host.holdsLeaseAt(toldNs)) {
            toldNs = nowNs;
        }
    }

    void event(JournalEvent event) {
        if (event instanceof JournalEvent.LeaseLost lost && (lost.leaseEndNs() > toldNs || host.nowNs() < toldNs)) {
            toldNs = host.nowNs();
            long lateNs = toldNs - Math.max(lost.leaseEndNs(), host.agent.awakeNs());
            if (lateNs > host.config.deadlines().beat().toNanos()) {
                host.cell.oracle.broken(
                        "I3", host.id + " acts on the end of its lease " + lateNs / SimCell.MILLI + " ms after it");
            }
        }
    }
}
