package io.quorumfence.agent.blocklist;

import io.quorumfence.record.CellRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** What the blocklist's guard needs to know of its own host and agent. Any thread. */
interface LocalHost {
    /**
     * The agent at one moment.
     *
     * @param joined the counter of the joined incarnation; 0 if there is none
     * @param between whether the host has rebooted or verified its VMs gone, and has not joined since
     * @param renewedNs when the latest round began that renewed the lease; far in the past if none did
     */
    record State(Optional<CellRecord> record, long joined, boolean between, long renewedNs) {}

    /** Never blocks. */
    State state();

    /** The monotonic clock of {@link State#renewedNs}. */
    long nowNs();

    void sleep(Duration time);

    /** Blocks for a linearizable read, and fails after the limit. */
    CellRecord readRecord(Duration limit) throws IOException;

    /** Whether the kernel still sends data that an ended process wrote. Blocks briefly. */
    boolean sendsForEndedProcesses() throws IOException;
}
