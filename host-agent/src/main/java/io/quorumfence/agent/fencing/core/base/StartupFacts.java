package io.quorumfence.agent.fencing.core.base;

import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Promise;
import io.quorumfence.model.SelfFenceMemory;
import io.quorumfence.model.VmId;
import io.quorumfence.record.CellRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** What a restarted agent must keep to, such as its lease and promises. {@code BootFacts} describes each value. */
public interface StartupFacts {
    UUID bootId();

    long processStartNs();

    long bootAgeNs();

    Optional<Incarnation> stored();

    boolean storedJoined();

    long latchedCounter();

    long leaseEndNs();

    boolean endPromised();

    List<Promise> promises();

    boolean promisesIntact();

    Set<VmId> barriers();

    Optional<CellRecord> record();

    long clearedCounter();

    Optional<SelfFenceMemory> memory();

    boolean memoryIntact();
}
