package io.quorumfence.coordinator.cell.core;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmList;
import io.quorumfence.wire.api.StatusMessage.Terms;
import io.quorumfence.wire.api.StatusMessage.TimeMethod;
import io.quorumfence.wire.api.StatusMessage.Work;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One host as another one sees it. From these views the gate and the status judge whether a silent host is alive and
 * how it can be fenced. Ages are milliseconds since the observer last saw a change; null means never.
 *
 * @param counter incarnation of the newest beat the observer has read, 0 when it has read none
 * @param bootId kernel boot of that incarnation
 * @param phase phase in that beat
 * @param vms list in that beat
 * @param suspectAfterMs silence after which the observer suspects the host
 * @param hasSsh whether a sibling may reach the host by ssh; null when the agent does not say
 * @param lastRefusal code and reason why the observer's last attempt on the host ended, empty if none did
 * @param storages age of the last beat on each storage; empty when the agent does not say
 * @param hasPower whether a power fencing device is configured for the host
 * @param standInVotes whether the observer hears the host's stand-in, and could ask it for a vote
 */
public record HostView(
        HostId host,
        long counter,
        @Nullable UUID bootId,
        @Nullable AgentPhase phase,
        @Nullable Long storageAgeMs,
        @Nullable Long networkAgeMs,
        List<PlaneAge> planes,
        boolean suspected,
        @Nullable Long suspectedForMs,
        @Nullable Terms terms,
        TimeMethod timeRung,
        @Nullable Boolean hasSsh,
        VmList vms,
        @Nullable Long suspectAfterMs,
        @Nullable Work work,
        String lastRefusal,
        List<PlaneAge> storages,
        boolean hasPower,
        boolean standInVotes) {
    public HostView {
        planes = List.copyOf(planes);
        storages = List.copyOf(storages);
    }

    /**
     * Whether the observer may be about to prove the host off by its fence device. It asks the device after half a
     * suspicion time of silence, and a device that reports off gives the proof soon after the suspicion.
     */
    public boolean mayBeProvenOffSoon() {
        if (!hasPower || storageAgeMs == null || networkAgeMs == null || suspectAfterMs == null) {
            return false;
        }
        long silentMs = Math.min(storageAgeMs, networkAgeMs);
        return silentMs >= suspectAfterMs / 2 && silentMs < 2 * suspectAfterMs;
    }

    /** Age of the last acknowledgement on one network plane. */
    public record PlaneAge(String plane, @Nullable Long ageMs) {}
}
