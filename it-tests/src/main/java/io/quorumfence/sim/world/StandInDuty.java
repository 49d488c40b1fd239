package io.quorumfence.sim.world;

import io.quorumfence.model.Incarnation;
import io.quorumfence.record.CellRecord;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the manual demands of a host's stand-in. It follows from the record that the host had when its
 * agent last finished a tick, whatever that agent wrote into the handover.
 */
final class StandInDuty {
    private final SimHost host;

    private @Nullable Incarnation incarnation;
    private @Nullable CellRecord record;
    /** A new agent knows this record only if it has reached tmpfs. */
    private @Nullable CellRecord appliedBeforeStart;

    StandInDuty(SimHost host) {
        this.host = host;
    }

    void end() {
        record = null;
    }

    void agentStarts() {
        appliedBeforeStart = host.tmpfs.applied;
        if (!Objects.equals(host.tmpfs.record, record)) {
            end();
        }
    }

    @SuppressWarnings("ReferenceEquality") // whether this process has applied any
    void agentTicked() {
        SimTmpfs files = host.tmpfs;
        incarnation = files.joined && !host.freezer.isMarked() ? files.incarnation : null;
        record = files.applied == appliedBeforeStart ? files.record : files.applied;
    }

    boolean exists() {
        return incarnation != null
                && incarnation.equals(host.tmpfs.incarnation)
                && incarnation.counter() > host.tmpfs.latched
                && host.config.reaction().standIn()
                && record != null
                && record.counted().contains(host.id);
    }

    boolean isJoined() {
        return incarnation != null && record != null && record.isJoined(host.id, incarnation);
    }

    Optional<CellRecord> record() {
        return Optional.ofNullable(record);
    }
}
