package io.quorumfence.agent.fencing.core.replica;

import io.quorumfence.model.HostId;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.RecordChange;
import java.util.List;
import java.util.Optional;

/** Reads and changes the cell record. An outcome comes back later, with the {@link Pending} of its request. */
public interface RecordClient extends RecordView {
    /** Proposes a change. The outcome is decided or refused. */
    void submit(RecordChange change, Pending why, long nowNs);

    /** All changes that this work submits go into one version, if they fit. */
    void together(Runnable submits, long nowNs);

    /** Does that part of a decision now which needs no change, so that the next one takes a single storage round. */
    void prepare();

    /** Replaces the joins of other hosts that go with this host's own changes. */
    void includeJoins(List<PeerMessage.JoinRequest> requests);

    /** Why the stored record does not fit this configuration; empty when it does. */
    Optional<String> obstacle();

    /** Starts a linearizable read. */
    void read(Pending why, long nowNs);

    /**
     * Reads the record, at most once in a suspicion time. A host may have decided a version and died before its beat
     * announced it, so a component that waits or refuses because of the known record calls this.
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
