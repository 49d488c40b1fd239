package io.quorumfence.agent.core.replica;

import io.quorumfence.model.HostId;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;

/** Reads and changes the cell record. An outcome comes back later, with the {@link Pending} of its request. */
public interface RecordClient extends RecordView {
    /** Proposes a change. The outcome is decided or refused. */
    void submit(RecordChange change, Pending why, long nowNs);

    /** Starts a linearizable read. */
    void read(Pending why, long nowNs);

    /**
     * Once in a suspicion time: who decided that a host is gone, and so does not count, may have died before its beat
     * told anybody (script H16).
     */
    void readAgain(long nowNs);

    /** Whether an equal request has no outcome yet. */
    boolean isPending(Pending why);

    /** Somebody has applied this version; a newer one than ours is read soon. */
    void heardOf(long version, long nowNs);

    /** The same, of somebody whose ballot block shows it. */
    void shownBy(HostId host, long version, long nowNs);

    /** Another host has sent its record along. */
    void shown(CellRecord record, long nowNs);
}
