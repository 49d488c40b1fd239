package io.quorumfence.agent.fencing.core.replica;

import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.model.HostId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;
import io.quorumfence.model.observation.StorageObservation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How much the storages hold, which limits the cell record and the VMs of a host. Each storage reports that when its
 * worker is opened. The smallest counts, also while its worker is shut. Immutable.
 */
public record Capacity(Map<StorageId, StorageObservation.LaneOpened> storages) {
    static final Capacity UNKNOWN = new Capacity(Map.of());

    private static final int WARN_PERCENT = 80;

    public Capacity {
        storages = Map.copyOf(storages);
    }

    Capacity with(StorageObservation.LaneOpened opened) {
        Map<StorageId, StorageObservation.LaneOpened> next = new HashMap<>(storages);
        next.put(opened.storage(), opened);
        return new Capacity(next);
    }

    int ballotRoom() {
        return storages.values().stream()
                .mapToInt(StorageObservation.LaneOpened::ballotRoom)
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    /** How many VMs a host can list in its beats. With more, its list means "any VM" and no other host starts one. */
    public int hostVms() {
        int least = Integer.MAX_VALUE;
        for (StorageObservation.LaneOpened storage : storages.values()) {
            least = Math.min(least, storage.beatVms().orElse(least));
        }
        return least;
    }

    /** The texts hold no running figures, or each change would be an alert of its own. */
    void addAlerts(HostId self, int vms, int recordPercent, List<StandingAlert> alerts) {
        if (recordPercent >= WARN_PERCENT) {
            alerts.add(new StandingAlert(
                    AlertCode.RECORD_NEARLY_FULL,
                    AlertSubject.CELL,
                    "The cell record is at least " + WARN_PERCENT
                            + " % full. When it is full, starts are refused with record-full."));
        }
        int most = hostVms();
        if (vms > most) {
            alerts.add(new StandingAlert(
                    AlertCode.HOST_FULL,
                    self,
                    self + " has more than the " + most
                            + " VMs that its heartbeat can list, so all other hosts refuse starts."));
        } else if (100L * vms >= (long) WARN_PERCENT * most) {
            alerts.add(new StandingAlert(
                    AlertCode.HOST_NEARLY_FULL,
                    self,
                    self + " has at least " + WARN_PERCENT + " % of the " + most
                            + " VMs that its heartbeat can list."));
        }
    }
}
