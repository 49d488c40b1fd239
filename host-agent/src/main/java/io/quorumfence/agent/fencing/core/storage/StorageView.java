package io.quorumfence.agent.fencing.core.storage;

import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lets components read the storages' beats and delays, to judge a host's silence and how long to wait. */
public interface StorageView {
    /** In the order of the configuration. */
    List<WorkerState> all();

    int size();

    /** Null for a storage that is not configured. */
    @Nullable
    WorkerState get(StorageId id);

    /** The newest beat of a host on any worker. */
    Optional<Beat> newestBeat(HostId host);

    /** The round time of the slowest open storage, which any majority may need; 0 when all are fast. */
    long slowRoundNs();

    /** Extra time for another host's next beat to be seen here. */
    long sightingDelayNs();

    /** The oldest start among the freshest majority of clean beats. */
    long cleanMajorityStartNs();

    /** Extra time for one change of the record. */
    long decisionDelayNs();

    /** Extra time from the start of one own beat to the end of the next. */
    long beatGapNs();
}
