package io.quorumfence.sim.world;

import io.quorumfence.config.CellConfig;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.observation.LocalObservation.StandInSpoke;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What one agent process and the stand-in beside it tell each other, as StandInPort reads and writes it. */
final class StandInNotes {
    long announcedNs;

    private final Map<HostId, Long> acknowledgedNs = new TreeMap<>();
    private boolean unread;
    private long spokeNs;
    private long leaseEndNs;
    private long toldEndNs;

    void spoke(long renewedEndNs, long nowNs) {
        unread = true;
        spokeNs = nowNs;
        leaseEndNs = Math.max(leaseEndNs, renewedEndNs);
    }

    void acknowledged(HostId peer, long nowNs) {
        acknowledgedNs.put(peer, nowNs);
    }

    /** Null if nothing is new. */
    @Nullable
    StandInSpoke read(CellConfig config) {
        if (!unread) {
            return null;
        }
        unread = false;
        toldEndNs = leaseEndNs;
        return new StandInSpoke(
                spokeNs,
                leaseEndNs,
                acknowledgedNs.entrySet().stream()
                        .filter(peer -> config.hosts().contains(peer.getKey()))
                        .map(peer -> new StandInSpoke.Acknowledged(peer.getKey(), peer.getValue()))
                        .toList());
    }

    LocalCommand.SetExpiry amend(LocalCommand.SetExpiry command, CellConfig config) {
        return leaseEndNs == toldEndNs
                ? command
                : command.notBefore(leaseEndNs, config.deadlines().act().toNanos());
    }
}
